using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool;
using MgrPlatform.Linux;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Daemons;

/// <summary>
/// A file that exists while a daemon runs, so that the next start can report a run that died without logging anything. Each process has
/// its own file and locks it, so a second instance neither reports nor replaces the marker of one that is still running.
/// A failure to read or write a marker is only logged.
/// </summary>
/// <param name="directory">The daemon's data directory, which outlives a reboot and the service manager's cleanup.</param>
/// <param name="daemon">The name, such as <c>mon.a</c>. Daemons with different names can share a directory.</param>
internal sealed partial class RunMarker(string directory, string daemon, ILogger logger)
{
    private const int Format = 1;
    private const int MaxBytes = 4096;
    private const string Extension = ".running";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>A disk that hangs must not keep the process from exiting.</summary>
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(5);

    // The PID cannot serve as the unique part, because every run in a container has the same one.
    private readonly string _name = $"{daemon}.{Guid.NewGuid():N}{Extension}";
    private readonly DateTime _started = DateTime.UtcNow;
    private string? _reported;
    private bool _isAttempted;

    /// <summary>Returns the details of another process that runs this daemon in this directory; null if none is known.</summary>
    public string? FindRunning()
    {
        string? details = null;
        if (Directory.Exists(directory))
        {
            // Details are written only after the lock is taken, so a file system without locks cannot make a dead run look alive.
            Try(() => details = ReadMarkers().FirstOrDefault(static marker => marker is { IsLocked: true, Details: not null })?.Details);
        }

        return details;
    }

    /// <summary>Logs a warning if the last run left its marker, and marks this run.</summary>
    public void Start()
    {
        // A missing directory may be a mistake in the configuration, and a start that is refused must not create it.
        if (Directory.Exists(directory))
        {
            Try(ReportLastRun);
            Try(Create);
        }
    }

    /// <summary>Removes the marker that was reported. A start that fails before this leaves it for the next start to report.</summary>
    public void ConfirmStart()
    {
        if (_reported is { } reported)
        {
            _reported = null;
            Try(() => File.Delete(reported));
        }

        Try(Create);
    }

    [LoggerMessage(
        EventId = 3012,
        Level = LogLevel.Warning,
        Message = "The last run did not stop cleanly ({Run}). It crashed or was killed, or its host went down. "
            + "Check the end of its log, 'journalctl -k' and 'coredumpctl list'")]
    private static partial void LogUncleanStop(ILogger logger, string run);

    [LoggerMessage(
        EventId = 3013,
        Level = LogLevel.Warning,
        Message = "Cannot update the run marker in {Directory}, so the next start may not report correctly how this run ended: {Reason}")]
    private static partial void LogFailure(ILogger logger, string directory, string reason);

    /// <summary>The details of a marker; null if it is damaged or has a newer format.</summary>
    private static string? Describe(ReadOnlySpan<byte> content)
    {
        try
        {
            var run = JsonElement.Parse(content);
            return run.GetProperty("format").GetInt32() == Format
                ? $"pid {run.GetProperty("pid")}, {run.GetProperty("version")}, started at {run.GetProperty("started")}"
                : null;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    private static Marker? Read(string path)
    {
        try
        {
            using var file = UntrustedFile.OpenRead(path);
            var isLocked = !FileLock.TryLock(file.SafeFileHandle);
            var content = new byte[MaxBytes];
            var length = file.ReadAtLeast(content, MaxBytes, throwOnEndOfStream: false);
            return new Marker(path, isLocked, File.GetLastWriteTimeUtc(file.SafeFileHandle), Describe(content.AsSpan(0, length)));
        }
        catch (IOException)
        {
            return null; // Its process has just removed it, or it is not a file that this user's daemon wrote.
        }
    }

    /// <summary>Runs at a normal exit of the process, with any exit code. A fatal signal or an unhandled exception skips it.</summary>
    private static void Remove(FileStream file)
    {
        var removal = new Thread(() =>
        {
            try
            {
                File.Delete(file.Name);
                file.Dispose();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // The log is already closed.
            }
        })
        {
            IsBackground = true,
        };
        removal.Start();
        removal.Join(RemovalTimeout);
    }

    /// <summary>The length of the name tells the markers of mgr.x from those of mgr.x.y.</summary>
    private IEnumerable<Marker> ReadMarkers() => Directory.GetFiles(directory, "*" + Extension)
        .Where(path => Path.GetFileName(path) is var name
            && name.Length == _name.Length && name.StartsWith($"{daemon}.", StringComparison.Ordinal))
        .Select(Read).OfType<Marker>();

    private void ReportLastRun()
    {
        var leftovers = ReadMarkers().Where(static marker => !marker.IsLocked).OrderByDescending(static marker => marker.Written).ToList();
        if (leftovers is [var last, .. var older])
        {
            LogUncleanStop(logger, $"{daemon}, {last.Details ?? "no details"}");
            _reported = last.Path;

            // A daemon that crashes at every start must not fill the directory.
            older.ForEach(static leftover => File.Delete(leftover.Path));
        }
    }

    private void Create()
    {
        if (_isAttempted)
        {
            return;
        }

        _isAttempted = true;
        Directory.CreateDirectory(directory, OwnerOnly);
        var file = new FileStream(Path.Combine(directory, _name), FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0);

        // The handler keeps the file open and locked. If the disk is full, the empty file still marks the run.
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Remove(file);
        file.Lock(0, 0);
        using var writer = new Utf8JsonWriter(file);
        new JsonObject
        {
            ["format"] = Format,
            ["pid"] = Environment.ProcessId,
            ["version"] = Product.VersionLine,
            ["started"] = _started.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        }.WriteTo(writer);
    }

    private void Try(Action step)
    {
        try
        {
            step();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogFailure(logger, directory, error.Message);
        }
    }

    private sealed record Marker(string Path, bool IsLocked, DateTime Written, string? Details);
}
