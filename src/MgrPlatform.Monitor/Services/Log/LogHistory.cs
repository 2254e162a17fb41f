using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Log;

/// <summary>The newest entries of each channel, for <c>log last</c>. A busy channel displaces only its own entries.</summary>
internal sealed class LogHistory
{
    public const int MaxLines = 10_000;

    /// <summary>Senders can choose any channel name, so the number of histories is limited. Further channels share one history.</summary>
    private const int MaxOtherChannels = 8;
    private const int MaxMainCharacters = 4 << 20;
    private const int MaxOtherCharacters = 1 << 20;

    private readonly Ring _cluster = new(MaxMainCharacters);
    private readonly Ring _audit = new(MaxMainCharacters);
    private readonly Ring _auditOfReads = new(MaxOtherCharacters);
    private readonly Ring _auditOfModules = new(MaxOtherCharacters);
    private readonly Ring _overflow = new(MaxOtherCharacters);
    private readonly Dictionary<string, Ring> _others = new(StringComparer.Ordinal);
    private readonly HashSet<LogLineId> _ids = [];
    private long _added;

    public bool Contains(LogLineId line) => _ids.Contains(line);

    public void Add(LogEntry entry)
    {
        var ring = RingOf(entry);
        ring.Lines.AddFirst((_added++, entry));
        ring.Characters += LengthOf(entry);
        _ids.Add(LogLineId.Of(entry));
        while (ring.Lines.Count > MaxLines || ring.Characters > ring.MaxCharacters)
        {
            var oldest = ring.Lines.Last!.Value.Entry;
            ring.Lines.RemoveLast();
            ring.Characters -= LengthOf(oldest);
            _ids.Remove(LogLineId.Of(oldest));
        }
    }

    /// <summary>Returns the newest entries that match, in log order.</summary>
    /// <param name="channel">The channel; null for all channels.</param>
    public IEnumerable<LogEntry> Last(int count, Func<LogEntry, bool> matches, string? channel = null)
    {
        Ring[] rings = [_cluster, _audit, _auditOfReads, _auditOfModules, _overflow, .. _others.Values];
        return rings
            .Where(ring => ring == _overflow || (ring.Lines.First is { } newest && IsInChannel(newest.Value.Entry)))
            .SelectMany(ring => ring.Lines.Where(line => IsInChannel(line.Entry) && matches(line.Entry)).Take(count))
            .OrderBy(static line => line.Position)
            .Select(static line => line.Entry)
            .TakeLast(count);

        bool IsInChannel(LogEntry entry) => channel is null || entry.Channel == channel;
    }

    private static int LengthOf(LogEntry entry) => entry.Message.Length + entry.Channel.Length;

    /// <summary>The manager starts a module's entries with <c>NAME: </c>. The wire format has no field for the module.</summary>
    private static bool IsFromModule(LogEntry entry)
    {
        var space = entry.Message.IndexOf(' ', StringComparison.Ordinal);
        return entry.Name.Type == EntityType.Manager && space > 0 && entry.Message[space - 1] == ':';
    }

    private Ring RingOf(LogEntry entry) => entry.Channel switch
    {
        "cluster" => _cluster,
        "audit" when IsFromModule(entry) => _auditOfModules,
        "audit" => entry.Level == LogLevel.Debug ? _auditOfReads : _audit,
        var other => RingOfOther(other),
    };

    private Ring RingOfOther(string channel)
    {
        if (!_others.TryGetValue(channel, out var ring) && _others.Count < MaxOtherChannels)
        {
            _others[channel] = ring = new Ring(MaxOtherCharacters);
        }

        return ring ?? _overflow;
    }

    private sealed record Ring(int MaxCharacters)
    {
        /// <summary>The entries, newest first, so that a search can stop early.</summary>
        public LinkedList<(long Position, LogEntry Entry)> Lines { get; } = [];

        public long Characters { get; set; }
    }
}
