using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Collects log lines and sends them some milliseconds later, together. Bounded: what does not fit is counted.</summary>
internal sealed class LogBatch(IHostChannel channel, TimeProvider time) : IAsyncDisposable
{
    private const int MaxLines = 1000;
    private const int MaxLineLength = 32 * 1024;

    // However they are escaped, far less than the largest message that the host reads.
    private const int BatchCharacters = 256 * 1024;
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(10);

    private readonly Lock _sending = new(); // A batch must not overtake an earlier one, and Flush must wait for one that is under way.
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private Queue<JsonObject> _lines = [];
    private long _dropped;
    private Task? _flushing;
    private bool _closed;

    public LogLevel Minimum { get; set; } = LogLevel.Information;

    public ILogger Logger(string name) => new ModuleLogger(this, name);

    public void Add(LogLevel level, string name, string message)
    {
        var line = new JsonObject
        {
            ["level"] = Word(level),
            ["message"] = message.Length > MaxLineLength ? message[..MaxLineLength] + " …" : message,
            ["name"] = name,
        };
        lock (_gate)
        {
            if (_closed)
            {
                return;
            }

            if (_lines.Count >= MaxLines)
            {
                _dropped++;
                return;
            }

            _lines.Enqueue(line);
            _flushing ??= FlushLaterAsync();
        }
    }

    public static LogLevel Level(string? word) => word switch
    {
        "debug" => LogLevel.Debug,
        "warning" => LogLevel.Warning,
        "error" => LogLevel.Error,
        "critical" => LogLevel.Critical,
        _ => LogLevel.Information,
    };

    /// <summary>When it returns, every earlier line is on its way to the host.</summary>
    public void Flush()
    {
        lock (_sending)
        {
            SendPending();
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task? flushing;
        lock (_gate)
        {
            flushing = _flushing;
            _closed = true;
        }

        await _closing.CancelAsync().ConfigureAwait(false);
        await (flushing ?? Task.CompletedTask).ConfigureAwait(false);
        Flush();
        _closing.Dispose();
    }

    private static string Word(LogLevel level) => level switch
    {
        LogLevel.Trace or LogLevel.Debug => "debug",
        LogLevel.Warning => "warning",
        LogLevel.Error => "error",
        LogLevel.Critical => "critical",
        _ => "info",
    };

    private async Task FlushLaterAsync()
    {
        // Never on the caller's thread, however late that is: it would keep this task, flushed already, as the flush to come.
        await Task.Delay(Delay, time, _closing.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        try
        {
            Flush();
        }
        finally
        {
            lock (_gate)
            {
                _flushing = _lines.Count > 0 && !_closed ? FlushLaterAsync() : null;
            }
        }
    }

    private void SendPending()
    {
        Queue<JsonObject> lines;
        long dropped;
        lock (_gate)
        {
            (lines, _lines) = (_lines, []);
            (dropped, _dropped) = (_dropped, 0);
        }

        while (lines.Count > 0)
        {
            JsonArray batch = [];
            for (var characters = 0; characters < BatchCharacters && lines.TryDequeue(out var line);)
            {
                characters += ((string)line["message"]!).Length;
                batch.Add(line);
            }

            // What was dropped came after all that was kept.
            channel.Notify("log", new JsonObject { ["lines"] = batch, ["dropped"] = lines.Count == 0 ? dropped : 0 });
        }
    }
}
