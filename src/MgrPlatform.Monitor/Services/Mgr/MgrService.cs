using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>
/// Maintains the mgrmap: the active manager, the standbys, and their modules and commands. The active manager is replaced if it
/// misses its beacons. It is replaced sooner if its session closes and it does not reconnect to any monitor within
/// <c>ManagerReturnGrace</c>.
/// </summary>
public sealed class MgrService(MonitorContext monitor) : PaxosService(monitor, "mgr")
{
    private const string MetadataPrefix = "mgr_metadata";
    private const string CommandsPrefix = "mgr_command_descs";
    private const string CommandsKey = "";

    private static readonly Codec<OrderedDictionary<string, string>> MetadataCodec = Codecs.Map(Codecs.String, Codecs.String);
    private static readonly Codec<MonCommand[]> CommandsCodec = Codecs.List(Codecs.Of<MonCommand>());

    // The command table until a manager has reported its own. With it, the ceph CLI waits for a manager instead of rejecting the
    // command as unknown.
    private static readonly IReadOnlyList<MonCommand> DefaultCommands =
        [.. CommandCatalog.Manager.Declarations.Select(static command => command.ToManagerCommand())];

    private TimeSpan _nextDigest;
    private TimeSpan? _inactiveSince;

    public MgrMap Map { get; private set; } = new();

    /// <summary>The active manager's commands. They have the manager flag (8), so that clients send them to the manager.</summary>
    public IReadOnlyList<MonCommand> ManagerCommands { get; private set; } = DefaultCommands;

    public override IReadOnlyList<MonitorCommand> Commands => [.. MgrCommands.Of(this, Writer), .. Sessions.Commands];

    public override IReadOnlyList<MessageType> Messages => [MessageType.MgrBeacon];

    public override string DaemonKind => "mgr";

    public override IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata =>
        ((string[])[Map.ActiveName, .. Map.Standbys.Values.Select(static standby => standby.Name)])
            .Where(static name => name.Length > 0)
            .Select(name => KeyValuePair.Create(name, Metadata(name)))
            .Where(static daemon => daemon.Value.Count > 0);

    internal MonitorContext Context => Monitor;

    internal override TimeSpan? WakeAt => IsWriteable ? Writer.CheckActiveAt : null;

    private MgrWriter Writer => field ??= new MgrWriter(Monitor, this, Metadata);

    private MgrSessions Sessions => field ??= new MgrSessions(Monitor, Writer);

    public override bool Offers(string subscription) => subscription is "mgrmap" or "mgrdigest";

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        if (subscription.What == "mgrdigest")
        {
            SendDigest(session);
        }
        else if (Map.Epoch > 0 && subscription.Next <= Map.Epoch)
        {
            Monitor.Deliver(session, subscription, new MMgrMap(Map), Map.Epoch);
        }
    }

    /// <summary>Returns the map of an epoch, or the newest for 0. Returns null if the epoch is not stored.</summary>
    public MgrMap? Find(ulong epoch) => epoch == 0 || epoch == Map.Epoch ? Map : FindVersion<MgrMap>(epoch);

    /// <summary>Returns the metadata that a manager reported; empty for an unknown manager.</summary>
    public IReadOnlyDictionary<string, string> Metadata(string name) =>
        Store.Get(MetadataPrefix, name) is { } bytes
            ? StoreReading.Decode(MetadataPrefix, name, bytes, static (ref r) => MetadataCodec.Read(ref r))
            : new Dictionary<string, string>();

    public override bool TryReply(MonitorOperation operation)
    {
        if (operation.Message is MMgrBeacon beacon && beacon.Fsid == Monitor.Fsid
            && operation.Session.May("mgr", CapPermissions.Execute))
        {
            return false;
        }

        Monitor.NoReply(operation);
        return true;
    }

    public override UpdateOutcome Prepare(MonitorOperation operation)
    {
        Monitor.NoReply(operation);
        return Writer.Apply((MMgrBeacon)operation.Message);
    }

    /// <summary>
    /// Returns null if a change from this manager term may be made, and otherwise the command's outcome. While the term's end is
    /// only pending, the command is retried and not rejected, because an election could discard that failover.
    /// </summary>
    internal CommandOutcome? Fence(ManagerTerm term)
    {
        if (ManagerTerm.Of(Writer.Pending) == term)
        {
            return null;
        }

        return ManagerTerm.Of(Map) == term ? CommandOutcome.Retry : CommandOutcome.Reply(ManagerTerm.Ended);
    }

    public override void OnSessionEnd(MonitorSession session) => Sessions.Report(session, isOpen: false);

    public override void OnSessionStart(MonitorSession session) => Sessions.Report(session, isOpen: true);

    public override void OnActive()
    {
        _nextDigest = TimeSpan.Zero;
        _inactiveSince = Monitor.Elapsed - MgrHealth.KnownInactivity(Map, HealthChecks, Monitor.Options);
        if (Monitor.IsLeader)
        {
            Writer.OnLeading();
        }

        Sessions.ReportAll();
    }

    public override void OnRestart()
    {
        Writer.OnElection();
        Sessions.Forget();
    }

    public override void Tick()
    {
        if (Monitor.IsInQuorum && Monitor.Elapsed >= _nextDigest)
        {
            _nextDigest = Monitor.Elapsed + Monitor.Options.DigestPeriod;
            Monitor.UpdateSubscribers(this, static what => what == "mgrdigest");
        }

        if (!IsWriteable)
        {
            return;
        }

        Writer.Tick();
        ProposeIfHealthChanged();
    }

    protected override void UpdateFromStore()
    {
        Map = LastCommitted > 0 ? LoadVersion<MgrMap>(LastCommitted) : Map;
        ManagerCommands = Store.Get(CommandsPrefix, CommandsKey) is { } bytes
            ? StoreReading.Decode(CommandsPrefix, CommandsKey, bytes, static (ref r) => CommandsCodec.Read(ref r))
            : DefaultCommands;
    }

    protected override void PostRefresh() => Monitor.UpdateSubscribers(this, static what => what == "mgrmap");

    protected override void CreatePending() => Writer.Begin(Map, ManagerCommands);

    protected override void CreateInitial() => Writer.Change(new MgrMap
    {
        Modules = Monitor.Config.Get(MonitorKeys.InitialModules),
        AlwaysOnModules = AlwaysOnModules.ByRelease,
    });

    protected override void EncodePending(MonitorTransaction transaction)
    {
        PutVersion(transaction, WireWriter.Encode(Writer.Pending with { Epoch = (uint)LastCommitted + 1 }));
        if (Map.ActiveGid != 0 && Writer.Pending.ActiveGid != Map.ActiveGid)
        {
            _nextDigest = TimeSpan.Zero; // The next manager should not have to wait for it.
        }

        foreach (var (name, metadata) in Writer.MetadataChanges)
        {
            if (metadata is null)
            {
                transaction.Erase(MetadataPrefix, name);
                continue;
            }

            var writer = new WireWriter();
            MetadataCodec.Write(writer, new(metadata.OrderBy(static pair => pair.Key, StringComparer.Ordinal)));
            transaction.Put(MetadataPrefix, name, writer.ToArray());
        }

        if (Writer.NewCommands is { } commands)
        {
            var writer = new WireWriter();
            CommandsCodec.Write(writer, [.. commands]);
            transaction.Put(CommandsPrefix, CommandsKey, writer.ToArray());
        }
    }

    protected override ulong TrimTo() =>
        LastCommitted > Monitor.Options.MapVersionsKept ? LastCommitted - Monitor.Options.MapVersionsKept : 0;

    protected override IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth() =>
        MgrHealth.Check(Writer.Pending, HasOsds(), InactiveFor(), Age(), Monitor.Options);

    private bool HasOsds() => Monitor.Services.OfType<OsdMapService>().FirstOrDefault()?.Map is { } map
        && Enumerable.Range(0, map.Client.MaxOsd).Any(map.Exists);

    private TimeSpan InactiveFor() => _inactiveSince is { } since ? Monitor.Elapsed - since : TimeSpan.Zero;

    private TimeSpan Age() =>
        Monitor.MonMap.Created.IsZero ? TimeSpan.MaxValue : Monitor.Now.ToTimeSpan() - Monitor.MonMap.Created.ToTimeSpan();

    private void ProposeIfHealthChanged()
    {
        if (Writer.Pending.ActiveGid != 0 && Writer.Pending.Available)
        {
            _inactiveSince = null;
        }
        else
        {
            _inactiveSince ??= Monitor.Elapsed;
        }

        var checks = CheckHealth().ToDictionary();
        if (checks.Count != HealthChecks.Count
            || checks.Any(check => !HealthChecks.TryGetValue(check.Key, out var known) || known.Severity != check.Value.Severity))
        {
            Propose();
        }
    }

    private void SendDigest(MonitorSession session)
    {
        if (Monitor.IsInQuorum)
        {
            Monitor.Send(session, new MMgrDigest(MonitorStatus.Json(Monitor), MonitorStatus.HealthJson(Monitor)));
        }
    }
}
