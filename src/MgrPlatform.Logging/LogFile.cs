using System.Globalization;
using System.Text;
using System.Threading.Channels;

namespace MgrPlatform.Logging;

/// <summary>
/// Appends lines to a file in the background, so that writers never wait. Lines are dropped if the disk is too slow or a write fails, and
/// their number is logged later. At <see cref="MaximumLength"/>, the file is renamed to <c>NAME.1</c>.
/// </summary>
public sealed class LogFile : IAsyncDisposable
{
    public const long MaximumLength = 32 * 1024 * 1024;

    private const int MaximumWaiting = 10_000;
    private const int MaximumBatch = 64 * 1024;

    private static readonly TimeSpan FatalTimeout = TimeSpan.FromSeconds(5);

    private readonly Channel<Line> _lines = Channel.CreateBounded<Line>(
        new BoundedChannelOptions(MaximumWaiting) { SingleReader = true, FullMode = BoundedChannelFullMode.Wait });

    private readonly string _path;
    private readonly TextWriter _complaints;
    private readonly Task _writing;
    private FileStream? _file;
    private bool _isStale;
    private long _dropped;
    private long _missing; // Lines that were lost to failed writes.
    private string _lastError = "";

    /// <param name="complaints">Gets one message when writes begin to fail; by default stderr.</param>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    public LogFile(string path, TextWriter? complaints = null)
    {
        _path = path;
        _complaints = complaints ?? Console.Error;
        _file = Open();
        _writing = Task.Run(WriteAllAsync);
    }

    /// <summary>False if logrotate manages the file.</summary>
    public bool RotatesItself { get; init; } = true;

    /// <summary>Opens the path again before the next line, for use after a rotation.</summary>
    public void Reopen() => Volatile.Write(ref _isStale, true);

    /// <param name="isFatal">The process may exit next, so this waits briefly until the line is in the file.</param>
    public void Write(string line, bool isFatal = false)
    {
        if (isFatal)
        {
            WriteFatal(line);
        }
        else if (!_lines.Writer.TryWrite(new Line(line)))
        {
            Interlocked.Increment(ref _dropped);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _lines.Writer.TryComplete();
        await _writing;
        Close();
    }

    // Unbuffered, so that the data of a failed write is not written later or when the file is closed.
    private FileStream Open() => new(_path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    private void WriteFatal(string line)
    {
        var written = new TaskCompletionSource();
        var queued = _lines.Writer.WriteAsync(new Line(line, written)).AsTask();
        if (!queued.IsFaulted)
        {
            written.Task.Wait(FatalTimeout);
        }
    }

    private async Task WriteAllAsync()
    {
        var batch = new StringBuilder();
        while (await _lines.Reader.WaitToReadAsync())
        {
            var count = 0;
            TaskCompletionSource? written = null;
            while (written is null && batch.Length < MaximumBatch && _lines.Reader.TryRead(out var line))
            {
                batch.AppendLine(line.Text);
                written = line.Written;
                count++;
            }

            if (Interlocked.Exchange(ref _dropped, 0) is > 0 and var dropped)
            {
                batch.AppendLine(
                    CultureInfo.InvariantCulture, $"({dropped} lines were dropped because the disk was too slow)");
            }

            await AppendAsync(batch.ToString(), count);
            written?.SetResult();
            batch.Clear();
        }

        if (_missing > 0)
        {
            await AppendAsync("", 0); // Tries once more to record the number of lost lines.
        }
    }

    private async Task AppendAsync(string text, int lines)
    {
        try
        {
            if (Interlocked.Exchange(ref _isStale, false))
            {
                Close();
            }

            _file ??= Open();
            if (_missing > 0)
            {
                // Starts with a newline, because the last line may be incomplete.
                text = string.Create(CultureInfo.InvariantCulture, $"\n({_missing} lines were dropped: {_lastError})\n{text}");
            }

            await _file.WriteAsync(Encoding.UTF8.GetBytes(text));
            _missing = 0;
            if (RotatesItself && _file.Length >= MaximumLength)
            {
                Close();
                File.Move(_path, _path + ".1", overwrite: true);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Close();
            if (_missing == 0)
            {
                Complain(error.Message);
            }

            _missing += lines;
            _lastError = error.Message;
        }
    }

    private void Complain(string trouble)
    {
        try
        {
            _complaints.WriteLine($"mgrp: cannot write to {_path}: {trouble}; dropping log lines until it is writable");
        }
        catch (IOException)
        {
            // There is nowhere else to report it.
        }
    }

    private void Close()
    {
        try
        {
            _file?.Dispose();
        }
        catch (IOException)
        {
            // It is closed anyway.
        }

        _file = null;
    }

    private readonly record struct Line(string Text, TaskCompletionSource? Written = null);
}
