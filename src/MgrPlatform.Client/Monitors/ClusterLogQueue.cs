using MgrPlatform.Commands;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// Queues cluster log entries for the monitors. They are numbered, sent in batches, and kept until they are acknowledged. When the
/// queue is full, the writer that uses the most space loses its oldest entry, and a log entry reports the loss. The daemon's own
/// audit records are dropped only when the queue holds nothing else.
/// </summary>
public sealed class ClusterLogQueue(EntityName name, int capacity)
{
    /// <summary>The time between two batches, unless a full one is waiting.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private const int BatchSize = 1000;
    private const int MaxBatchCharacters = 1 << 20;
    private const int MaxCharacters = 16 << 20;

    private static readonly Writer BuiltInAudit = new("", IsAudit: true);

    // Entries that are not acknowledged within this time are resent, because the monitor may have dropped them during an election.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<Writer, Backlog> _backlogs = [];
    private long _characters;
    private ulong _lastSequence;
    private ulong _sentUpTo;
    private TimeSpan _lastSent = TimeSpan.MinValue;
    private long _dropped;
    private bool _hasSession;
    private bool _hasDroppedOffline;

    public int Count { get; private set; }

    /// <summary>When <see cref="Take"/> will next return a batch, or null if there is nothing to send.</summary>
    public TimeSpan? NextSend
    {
        get
        {
            if (Count == 0)
            {
                return null;
            }

            if (_lastSent == TimeSpan.MinValue)
            {
                return TimeSpan.Zero;
            }

            if (_lastSequence > _sentUpTo)
            {
                return _lastSent + Interval;
            }

            return _lastSent + ReplyTimeout;
        }
    }

    private IEnumerable<LogEntry> Entries => _backlogs.Values.SelectMany(static backlog => backlog.Entries);

    /// <param name="module">The module that wrote the line; empty for the daemon itself.</param>
    public void Add(
        UTime stamp, LogLevel level, string channel, string text, EntityInstance instance, EntityAddressVector addresses, string module)
    {
        // Ceph's monitors write the text to their logs without escaping it.
        (text, channel) = (ControlCharacters.ReplaceForLog(text), ControlCharacters.Replace(channel));
        var entry = new LogEntry(name, instance, addresses, stamp, ++_lastSequence, level, text, channel);
        Enqueue(new Writer(module, channel == "audit"), entry);
        while (Count > 1 && (Count > capacity || _characters > MaxCharacters))
        {
            Dequeue(_backlogs.Keys.MaxBy(UsageOf));
            _dropped++;
            _hasDroppedOffline |= !_hasSession;
        }
    }

    /// <summary>Returns the batch to send now, which is empty if none is due. Call it only while there is a session.</summary>
    public IReadOnlyList<LogEntry> Take(Moment now)
    {
        _hasSession = true;
        if (NextSend is not { } due || due > now.Uptime)
        {
            return [];
        }

        if (_lastSequence == _sentUpTo)
        {
            _sentUpTo = 0; // The acknowledgement timed out, so resend everything.
        }

        ReportDropped(now.Wall);
        List<LogEntry> batch = [];
        var characters = 0;
        foreach (var entry in Entries.Where(entry => entry.Sequence > _sentUpTo).OrderBy(static entry => entry.Sequence))
        {
            batch.Add(entry);
            characters += entry.Message.Length;
            if (batch.Count == BatchSize || characters >= MaxBatchCharacters)
            {
                break;
            }
        }

        _lastSent = now.Uptime;
        _sentUpTo = batch[^1].Sequence;
        return batch;
    }

    public void Acknowledge(ulong last)
    {
        foreach (var (writer, backlog) in _backlogs)
        {
            while (backlog.Entries.TryPeek(out var entry) && entry.Sequence <= last)
            {
                Dequeue(writer);
            }
        }

        if (last >= _sentUpTo && Count >= BatchSize)
        {
            _lastSent = TimeSpan.MinValue; // The monitors keep up, so a full batch need not wait.
        }
    }

    /// <summary>Called when the session is lost. All unacknowledged entries are resent in the next session.</summary>
    public void Forget()
    {
        _hasSession = false;
        _sentUpTo = 0;
        _lastSent = TimeSpan.MinValue;
    }

    private long UsageOf(Writer writer)
    {
        if (writer == BuiltInAudit)
        {
            return -1;
        }

        return Count > capacity ? _backlogs[writer].Entries.Count : _backlogs[writer].Characters;
    }

    private void Enqueue(Writer writer, LogEntry entry)
    {
        if (!_backlogs.TryGetValue(writer, out var backlog))
        {
            _backlogs[writer] = backlog = new Backlog();
        }

        backlog.Entries.Enqueue(entry);
        backlog.Characters += entry.Message.Length;
        _characters += entry.Message.Length;
        Count++;
    }

    private void Dequeue(Writer writer)
    {
        var backlog = _backlogs[writer];
        var length = backlog.Entries.Dequeue().Message.Length;
        backlog.Characters -= length;
        _characters -= length;
        Count--;
        if (backlog.Entries.Count == 0)
        {
            _backlogs.Remove(writer);
        }
    }

    private void ReportDropped(UTime stamp)
    {
        if (_dropped > 0)
        {
            var reason = _hasDroppedOffline
                ? "the monitors were unreachable for too long"
                : "they were written faster than the monitors accepted them";
            var text = string.Create(
                System.Globalization.CultureInfo.InvariantCulture,
                $"{_dropped} log lines of {name} were dropped: {reason}");
            var last = Entries.MaxBy(static entry => entry.Sequence)!;

            // Queued with the audit records, so that the flood cannot displace its own report.
            Enqueue(BuiltInAudit, new LogEntry(name, last.Rank, last.Addresses, stamp, ++_lastSequence, LogLevel.Warning, text, "cluster"));
            (_dropped, _hasDroppedOffline) = (0, false);
        }
    }

    private readonly record struct Writer(string Module, bool IsAudit);

    private sealed class Backlog
    {
        public Queue<LogEntry> Entries { get; } = [];

        public long Characters { get; set; }
    }
}
