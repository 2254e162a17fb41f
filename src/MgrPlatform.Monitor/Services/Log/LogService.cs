using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Log;

/// <summary>The cluster log. It stores the entries of all daemons and monitors in a single order.</summary>
public sealed class LogService : PaxosService
{
    private const string SubscriptionPrefix = "log-";
    private const byte EntriesVersion = 1;
    private const int EntriesPerVersion = 4096;
    private const int MaxLineLength = 64 * 1024;
    private const int EntryOverhead = 128; // About the size of an entry without its text.

    private readonly List<LogEntry> _pending = [];
    private readonly List<LogEntry> _ownEntries = [];
    private readonly HashSet<LogLineId> _pendingLines = [];
    private ulong _loaded;
    private ulong _sequence;

    public LogService(MonitorContext monitor)
        : base(monitor, "logm") =>
        monitor.Logged = Write;

    public override IReadOnlyList<MonitorCommand> Commands => LogCommands.Of(this);

    public override IReadOnlyList<MessageType> Messages => [MessageType.Log];

    /// <summary>The recent entries, oldest first.</summary>
    public IEnumerable<LogEntry> Recent => History.Last(int.MaxValue, static _ => true);

    internal LogHistory History { get; private set; } = new();

    internal MonitorContext Context => Monitor;

    public override bool Offers(string subscription) =>
        subscription.StartsWith(SubscriptionPrefix, StringComparison.Ordinal) && TryLevel(subscription[SubscriptionPrefix.Length..], out _);

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        if (subscription.Next == 0)
        {
            subscription.Next = LastCommitted + 1; // Version 0 subscribes to future entries only.
            return;
        }

        TryLevel(subscription.What[SubscriptionPrefix.Length..], out var level);
        var first = Math.Max(subscription.Next, FirstCommitted);
        var room = StepBudget.BytesPerPiece;
        for (var version = first; version <= LastCommitted; version++)
        {
            if (room <= 0 || version - first == StepBudget.VersionsPerPiece)
            {
                Monitor.ContinueLater(session, subscription, version);
                return;
            }

            var entries = Entries(version).Where(entry => entry.Level >= level).ToList();
            var size = entries.Sum(static entry => (long)entry.Message.Length + EntryOverhead);
            room -= size;
            Monitor.Budget.Charge(size);
            if (entries.Count > 0)
            {
                Monitor.Deliver(session, subscription, new MLog(version, Monitor.Fsid, entries), version);
                if (subscription.IsOnce)
                {
                    return;
                }
            }
        }

        subscription.Next = LastCommitted + 1;
    }

    public override UpdateOutcome Prepare(MonitorOperation operation)
    {
        if (operation.Message is not MLog log || log.Entries.Count == 0 || log.Fsid != Monitor.Fsid)
        {
            Monitor.NoReply(operation);
            return UpdateOutcome.Done;
        }

        if (!operation.Session.May("log", CapPermissions.Write))
        {
            Monitor.NoReply(operation);
            return UpdateOutcome.Done;
        }

        if (_pending.Count >= EntriesPerVersion)
        {
            Propose(immediately: true);
            return UpdateOutcome.Retry; // This version is full. The entries are not dropped but go into the next one.
        }

        foreach (var entry in log.Entries)
        {
            // Skip duplicates. After a reconnect, a client resends entries that may already have arrived.
            var line = LogLineId.Of(entry);
            if (entry.Sequence == 0 || (!History.Contains(line) && _pendingLines.Add(line)))
            {
                _pending.Add(entry with { Message = Truncate(entry.Message) });
            }
        }

        var last = log.Entries[^1];
        return UpdateOutcome.AfterCommit(() => Monitor.Reply(operation, new MLogAck(Monitor.Fsid, last.Sequence, last.Channel)));
    }

    /// <summary>
    /// Logs an entry from this monitor. It is queued if the service is not writeable, and a peon's tick sends the queue to the
    /// leader. Entries are dropped without a quorum, or if the queue is full.
    /// </summary>
    private void Write(LogLevel level, string channel, string text)
    {
        if (!Monitor.IsInQuorum || _ownEntries.Count >= EntriesPerVersion)
        {
            return;
        }

        var entry = Entry(EntityType.Monitor, Monitor.Name, level, channel, text);
        if (IsWriteable)
        {
            _pending.Add(entry);
            Propose();
        }
        else
        {
            _ownEntries.Add(entry);
        }
    }

    /// <summary>Logs an entry from the <c>log</c> command under the caller's name.</summary>
    internal void Write(MonitorSession session, LogLevel level, string channel, string text)
    {
        _pending.Add(new LogEntry(
            session.Name, new EntityInstance(session.Type, -1), session.Addresses, Monitor.Now, 0, level, Truncate(text), channel));
        Propose();
    }

    public override void Tick()
    {
        if (_ownEntries.Count == 0)
        {
            return;
        }

        if (IsWriteable)
        {
            _pending.AddRange(_ownEntries);
            _ownEntries.Clear();
            Propose();
        }
        else if (!Monitor.IsLeader && Monitor.LeaderName is { } leader)
        {
            Monitor.SendToMonitor(leader, new MLog(0, Monitor.Fsid, [.. _ownEntries]));
            _ownEntries.Clear();
        }
    }

    protected override TimeSpan DueAfter(TimeSpan firstChange) => firstChange + Monitor.Options.LogProposeDelay;

    protected override void UpdateFromStore()
    {
        if (_loaded > LastCommitted || _loaded + 1 < FirstCommitted)
        {
            History = new LogHistory();
            _loaded = 0;
        }

        for (var version = Math.Max(_loaded + 1, FirstCommitted); version <= LastCommitted && version > 0; version++)
        {
            foreach (var entry in Entries(version))
            {
                if (Monitor.IsInQuorum) // Do not write out old entries again when they are reloaded at startup.
                {
                    Monitor.Effects.Add(new MonitorEffect.Logged(entry));
                }

                History.Add(entry);
            }
        }

        _loaded = LastCommitted;
    }

    protected override void PostRefresh() => Monitor.UpdateSubscribers(this);

    protected override void CreatePending()
    {
        _pending.Clear();
        _pendingLines.Clear();
    }

    protected override void CreateInitial() => _pending.Add(Entry(
        EntityType.Monitor, Monitor.Name, LogLevel.Information, "cluster", $"mkfs {Monitor.Fsid}"));

    protected override void EncodePending(MonitorTransaction transaction)
    {
        var writer = new WireWriter();
        writer.WriteByte(EntriesVersion);
        foreach (var entry in _pending)
        {
            writer.Write(entry);
        }

        PutVersion(transaction, writer.ToArray());
    }

    protected override ulong TrimTo() =>
        LastCommitted > Monitor.Options.LogVersionsKept ? LastCommitted - Monitor.Options.LogVersionsKept : 0;

    public static bool TryLevel(string name, out LogLevel level)
    {
        (var isKnown, level) = name switch
        {
            "debug" => (true, LogLevel.Debug),
            "info" => (true, LogLevel.Information),
            "sec" => (true, LogLevel.Security),
            "warn" => (true, LogLevel.Warning),
            "error" => (true, LogLevel.Error),
            _ => (false, LogLevel.Error),
        };
        return isKnown;
    }

    private static string Truncate(string text) => text.Length <= MaxLineLength ? text : text[..MaxLineLength];

    private LogEntry Entry(EntityType type, string id, LogLevel level, string channel, string text) => new(
        new EntityName(type, id),
        new EntityInstance(type, Monitor.Rank),
        Monitor.MonMap.Monitors.TryGetValue(Monitor.Name, out var self) ? self.Addresses : EntityAddressVector.Empty,
        Monitor.Now,
        ++_sequence,
        level,
        Truncate(text),
        channel);

    private IReadOnlyList<LogEntry> Entries(ulong version)
    {
        var bytes = GetVersion(version) ?? throw new MonitorStoreException($"the store has no {Name}/{version}");
        return StoreReading.Decode<IReadOnlyList<LogEntry>>(Name, MonitorTransaction.Version(version), bytes, static (ref reader) =>
        {
            List<LogEntry> entries = [];
            reader.ReadByte();
            while (!reader.AtEnd)
            {
                entries.Add(reader.Read<LogEntry>());
            }

            return entries;
        });
    }
}
