using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Logs;

/// <summary>
/// A module's log over all its runs: the last lines in memory, all of them to the manager's log. A module that writes more than
/// its share loses the surplus, counted; neither the manager nor another module waits for it. Safe from any thread.
/// </summary>
public sealed class ModuleLog(string module, ILogger logger, TimeProvider time)
{
    /// <summary>Lines kept for <c>module logs</c>.</summary>
    public const int KeptLines = 500;

    /// <summary>A longer line is cut.</summary>
    public const int LineLength = 8 * 1024;

    /// <summary>A token bucket: a module may write this many characters in a burst, and then the following number per second.</summary>
    public const int Burst = 4 * 1024 * 1024;
    public const int PerSecond = 512 * 1024;

    /// <summary>The source of the host's own lines about a module.</summary>
    public const string HostSource = "host";

    /// <summary>The source of the line that reports a failed reload.</summary>
    public const string ReloadSource = "reload";

    /// <summary>The source of the stack trace of a failed load. The module's status has the error itself.</summary>
    public const string LoadSource = "host.load";

    /// <summary>The source of the stack trace of a failed <c>serve</c>.</summary>
    public const string ServeSource = "serve";

    /// <summary>The source of the lines about unknown members in the module's messages.</summary>
    public const string ProtocolSource = "host.protocol";

    /// <summary>How the reason for a failed build begins. The rest of that reason is also in the log.</summary>
    public const string BuildFailed = "the build failed";

    private const int SourceLength = 256;

    private readonly Lock _lock = new();
    private readonly Queue<ModuleLogLine> _lines = new();
    private readonly TokenBucket _bucket = new(Burst, PerSecond, time);
    private long _dropped;
    private long _announced;
    private long _kept;

    public string Module { get; } = module;

    /// <summary>
    /// The position before the first line. It is random, so that a position in another manager's log is not mistaken for one in this log.
    /// Positions stay below 2^53, up to which JavaScript reads numbers exactly.
    /// </summary>
    public long Start { get; } = Random.Shared.NextInt64(1, 1 << 20) << 32;

    /// <summary>The lines that were dropped because of the rate limit, over the module's lifetime.</summary>
    public long Dropped => Volatile.Read(ref _dropped);

    /// <summary>Called with each kept line, on the writer's thread: must be quick.</summary>
    public Action<ModuleLogLine>? OnLine { get; set; }

    /// <summary>Replaces the module's secrets in a text.</summary>
    public Func<string, string> Mask { get; init; } = static text => text;

    internal ClusterLogBudget Cluster { get; } = new(module, time);

    internal UnknownMembers UnknownMembers => field ?? Interlocked.CompareExchange(ref field, new(this), null) ?? field;

    /// <summary>How the lines from one source of a module begin in the manager's log.</summary>
    public static string PrefixOf(string module, string source) => $"{module}: {source}: ";

    public void Write(LogLevel level, string source, string text) => Write(level, source, text, isRateLimited: true);

    /// <summary>Logs a state change, even while the module exceeds its rate limit.</summary>
    public void WriteState(string text) => Write(LogLevel.Information, HostSource, text, isRateLimited: false);

    private void Write(LogLevel level, string source, string text, bool isRateLimited)
    {
        var line = new ModuleLogLine(
            time.GetUtcNow(), level, ModuleText.OneLine(source[..Math.Min(source.Length, SourceLength)]), Clean(Mask(text)));
        ModuleLogLine? loss = null;
        lock (_lock)
        {
            if (isRateLimited && !_bucket.TryTake(line.Text.Length + 64))
            {
                _dropped++;
                return;
            }

            if (_dropped != _announced)
            {
                loss = new ModuleLogLine(
                    line.Time, LogLevel.Warning, "host", $"{_dropped - _announced} lines dropped: log rate limit exceeded");
                _announced = _dropped;
                Keep(loss);
            }

            Keep(line);
        }

        if (loss is not null)
        {
            Emit(loss);
        }

        Emit(line);
    }

    /// <summary>Counts lines that the runner itself dropped.</summary>
    public void CountDropped(long lines)
    {
        lock (_lock)
        {
            _dropped += Math.Max(0, lines);
        }
    }

    /// <summary>The last lines, oldest first.</summary>
    public IReadOnlyList<ModuleLogLine> Tail(int count)
    {
        lock (_lock)
        {
            return [.. _lines.Skip(Math.Max(0, _lines.Count - count))];
        }
    }

    /// <summary>The newest lines after those already seen, and the position after them.</summary>
    /// <param name="seen">A position outside this log, as after a failover, counts as its start.</param>
    public (IReadOnlyList<ModuleLogLine> Lines, long Next) After(long seen, int max)
    {
        lock (_lock)
        {
            var next = Start + _kept;
            return (Tail((int)Math.Min(max, seen < Start || seen > next ? _kept : next - seen)), next);
        }
    }

    private static string Clean(string text)
    {
        var cut = text.Length > LineLength ? string.Concat(text.AsSpan(0, LineLength), $"… ({text.Length} characters)") : text;
        return ControlCharacters.ReplaceKeepingLines(cut.TrimEnd('\n', '\r'));
    }

    private void Keep(ModuleLogLine line)
    {
        if (_lines.Count == KeptLines)
        {
            _lines.Dequeue();
        }

        _kept++;
        _lines.Enqueue(line);
    }

    private void Emit(ModuleLogLine line)
    {
        OnLine?.Invoke(line);
#pragma warning disable CA2254 // The text is the module's, passed as an argument; only the level varies.
        logger.Log(line.Level, "{Module}: {Source}: {Text}", Module, line.Source, line.Text);
#pragma warning restore CA2254
    }
}
