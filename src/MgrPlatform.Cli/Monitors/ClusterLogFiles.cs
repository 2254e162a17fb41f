using System.Globalization;
using System.Text.RegularExpressions;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Logging;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Services.Log;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Cli.Monitors;

/// <summary>The cluster log in files, the journal and stderr, by Ceph's <c>mon_cluster_log_…</c>.</summary>
/// <param name="expand">Fills in <c>$cluster</c> and the like.</param>
/// <param name="own">The daemon's own log when it runs as ceph-mon; then logrotate looks after the files.</param>
internal sealed partial class ClusterLogFiles(Func<string, string> expand, CephLog? own) : IClusterLogSink, IAsyncDisposable
{
    // Clients choose their channel.
    private const int MaxFiles = 16;

    private static readonly TimeSpan FlushLimit = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, LogFile?> _files = [];
    private (string Files, string Levels, bool Journal, bool Stderr) _places = ("", "", false, false);
    private Task _closing = Task.CompletedTask;

    public string Journal { get; init; } = CephLog.JournalSocket;

    public void Follow(ConfigSnapshot config)
    {
        own?.Follow(config);
        _places = (
            config.Get(MonitorKeys.ClusterLogToFile) ? config.Get(MonitorKeys.ClusterLogFile) : "",
            config.FindSet("mon_cluster_log_level") ?? config.Find("mon_cluster_log_file_level")!,
            config.Get(MonitorKeys.ClusterLogToJournal),
            config.Get(MonitorKeys.ClusterLogToStderr));
    }

    public void Write(LogEntry entry)
    {
        var channel = PlainWord().IsMatch(entry.Channel) ? entry.Channel : "cluster";
        if (LogService.TryLevel(For(channel, _places.Levels), out var min) && entry.Level < min)
        {
            return;
        }

        var line = ControlCharacters.ReplaceForLog(LogLine.Format(entry)); // A client chooses the text, the name and the channel.
        lock (_lock)
        {
            Open(For(channel, _places.Files).Replace("$channel", channel, StringComparison.Ordinal))?.Write(line);
        }

        var isLost = _places.Journal
            && !CephLog.TrySend(Journal, JournalFields(entry, channel), ControlCharacters.ReplaceForLog(entry.Message));
        if (isLost || _places.Stderr)
        {
            Report($"{channel} {line}");
        }
    }

    public void Flush()
    {
        own?.Reopen("a command");
        Close().Wait(FlushLimit);
    }

    /// <summary>Each file is reopened for its next line.</summary>
    public Task Close()
    {
        lock (_lock)
        {
            _closing = Task.WhenAll([_closing, .. _files.Values.OfType<LogFile>().Select(static file => file.DisposeAsync().AsTask())]);
            _files.Clear();
            return _closing;
        }
    }

    public ValueTask DisposeAsync() => new(Close());

    /// <summary>The fields of Ceph's journal records, except for the message.</summary>
    private static string JournalFields(LogEntry entry, string channel)
    {
        var priority = entry.Level switch { LogLevel.Debug => 7, LogLevel.Information => 6, LogLevel.Warning => 4, _ => 3 };
        var nanoseconds = (entry.Stamp.Seconds * 1_000_000_000UL) + entry.Stamp.Nanoseconds;
        return string.Create(CultureInfo.InvariantCulture, $"""
            PRIORITY={priority}
            SYSLOG_IDENTIFIER=ceph-mon
            TIMESTAMP={nanoseconds}
            CEPH_NAME={ControlCharacters.Replace(entry.Name.ToString())}
            CEPH_RANK={entry.Rank}
            CEPH_SEQ={entry.Sequence}
            CEPH_CHANNEL={channel}
            """);
    }

    /// <summary>Of <c>default=a audit=b</c>, or of one value for all.</summary>
    private static string For(string channel, string values) => !values.Contains('=', StringComparison.Ordinal) ? values
        : values.Split(' ', ',', ';').Select(static pair => pair.Split('=', 2)).Where(pair => pair[0] == channel || pair[0] == "default")
            .MaxBy(pair => pair[0] == channel)?[^1] ?? "";

    private static void Report(string line)
    {
        try
        {
            Console.Error.WriteLine(line);
        }
        catch (IOException)
        {
            // No daemon ends for its log.
        }
    }

    [GeneratedRegex(@"\A[A-Za-z0-9_-]{1,32}\z")]
    private static partial Regex PlainWord();

    private LogFile? Open(string path)
    {
        if (_files.TryGetValue(path, out var file) || path.Length == 0 || _files.Count >= MaxFiles)
        {
            return file;
        }

        try
        {
            // The audit log has commands' arguments.
            var mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            File.Open(expand(path), new FileStreamOptions
            {
                Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.ReadWrite, UnixCreateMode = mode,
            }).Dispose();
            file = new LogFile(expand(path)) { RotatesItself = own is null };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            Report($"mgrp: cannot open mon_cluster_log_file: {error.Message} Fix this, then run 'log reopen'.");
        }

        return _files[path] = file;
    }
}
