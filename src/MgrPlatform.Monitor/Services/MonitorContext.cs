using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;
using DaemonLogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace MgrPlatform.Monitor.Services;

/// <summary>
/// The services' view of their monitor: its place in the quorum, the time of the current input, its store and its clients. Methods
/// that send or close something only add effects. The core updates this state for every input, so services must not cache its
/// values.
/// </summary>
public sealed class MonitorContext(string name, MonitorOptions options, IMonitorStore store, FillRandom random)
{
    private readonly SortedDictionary<long, MonitorSession> _sessions = [];
    private readonly SubscriberIndex _subscribers = new();
    private readonly MonitorOptions _startedWith = options;
    private ConfigSnapshot? _announced;

    /// <summary>This monitor's name, such as <c>a</c>.</summary>
    public string Name { get; } = name;

    /// <summary>The startup options, with later configuration changes applied.</summary>
    public MonitorOptions Options { get; private set; } = options;

    public ConfigSnapshot Config => Options.Config;

    /// <summary>The cluster's Ceph release, as of its last completed upgrade.</summary>
    public Release Release { get; internal set; } = Release.Pacific;

    /// <summary>The Ceph version that this monitor reports.</summary>
    internal CephBuild Version => MonitorVersion.Of(Options.InstalledCeph, Release, MonitorVersion.Product);

    /// <summary>The version whose JSON format a monmap has.</summary>
    internal PointRelease FormatOf(MonMap map) => Version.PointRelease.Within(map.MinMonRelease);

    internal MonitorActivity Activity { get; } = new();

    internal StepBudget Budget { get; } = new();

    internal DeferredSubscriptions DeferredUpdates { get; } = new();

    /// <summary>The updates that wait until their clients have read the earlier ones.</summary>
    internal DeferredSubscriptions CongestedUpdates { get; } = new();

    /// <summary>True after <c>quorum exit</c>. The monitor then neither receives nor sends quorum messages.</summary>
    internal bool IsWithdrawn { get; set; }

    /// <summary>Set by <c>sync_force</c>, and cleared when the quorum state machine is notified at the end of the step.</summary>
    internal bool IsSyncWanted { get; set; }

    /// <summary>The store, for reading only. Writes must go through a service's pending state.</summary>
    public IMonitorStore Store { get; } = store;

    /// <summary>The random source for keys and challenges. A simulation passes a deterministic one.</summary>
    public FillRandom Random { get; } = random;

    /// <summary>The wall-clock time. Use it only for timestamps.</summary>
    public UTime Now { get; internal set; }

    /// <summary>The monotonic clock. Use it for all timeouts.</summary>
    public TimeSpan Elapsed { get; internal set; }

    /// <summary>The monmap that this monitor currently uses.</summary>
    public MonMap MonMap { get; internal set; } = new();

    public Guid Fsid => MonMap.Fsid;

    /// <summary>This monitor's addresses, as the monmap lists them.</summary>
    public EntityAddressVector Addresses { get; internal set; } = EntityAddressVector.Empty;

    /// <summary>This monitor's rank; -1 if it is not in the monmap.</summary>
    public int Rank { get; internal set; } = -1;

    /// <summary>The ranks in the quorum, in order; empty while there is no quorum.</summary>
    public IReadOnlyList<int> Quorum { get; internal set; } = [];

    /// <summary>The leader's rank; -1 while there is no leader.</summary>
    public int Leader { get; internal set; } = -1;

    /// <summary>The election epoch. It is even in a quorum, and odd during an election.</summary>
    public uint ElectionEpoch { get; internal set; }

    /// <summary>When the quorum formed, on the monotonic clock.</summary>
    public TimeSpan QuorumSince { get; internal set; }

    /// <summary>The features that all quorum members support. Stored maps are encoded for them.</summary>
    public Features QuorumFeatures { get; internal set; } = Features.Default;

    /// <summary>The leader's name; null while there is no leader.</summary>
    public string? LeaderName => Leader >= 0 && Leader < MonMap.Ranks.Count ? MonMap.Ranks[Leader] : null;

    public bool IsInQuorum => Quorum.Count > 0;

    public bool IsLeader => IsInQuorum && Leader == Rank;

    /// <summary>This monitor's state as Ceph names it, such as <c>probing</c> or <c>leader</c>.</summary>
    public string State { get; internal set; } = "probing";

    /// <summary>True if this monitor is the leader and has committed any value that an earlier leader left uncommitted.</summary>
    public bool IsWriteable { get; internal set; }

    /// <summary>True if the local state may be served to clients, because the quorum cannot have committed anything newer.</summary>
    public bool IsReadable { get; internal set; }

    /// <summary>All services, in the order in which they are refreshed.</summary>
    public IReadOnlyList<MonitorService> Services
    {
        get;
        internal set
        {
            field = value;
            PaxosServices = [.. value.OfType<PaxosService>()];
        }
    } = [];

    /// <summary>The services that store state through Paxos.</summary>
    public IReadOnlyList<PaxosService> PaxosServices { get; private set; } = [];

    /// <summary>The sessions of the clients that are connected to this monitor.</summary>
    public IReadOnlyCollection<MonitorSession> Sessions => _sessions.Values;

    /// <summary>
    /// Blocklists addresses for a duration by changing the pending OSD map. Returns the epoch that will contain the entries, or
    /// null if the OSD map is not writeable, for example because a proposal is in flight.
    /// </summary>
    public Func<IReadOnlyList<EntityAddressVector>, TimeSpan, uint?>? Blocklist { get; set; }

    internal List<MonitorEffect> Effects { get; set; } = [];

    /// <summary>Returns the service of the given type.</summary>
    public T Service<T>()
        where T : MonitorService =>
        Services.OfType<T>().FirstOrDefault() ?? throw new InvalidOperationException($"this monitor has no {typeof(T).Name}");

    /// <summary>Sends an operation's only reply, either directly or through the monitor that forwarded the request.</summary>
    public void Reply(MonitorOperation operation, Message reply)
    {
        if (operation.HasReply)
        {
            throw new InvalidOperationException($"{operation.Message.Kind.Type} of {operation.Session.Name} is answered twice");
        }

        operation.HasReply = true;
        if (operation.Route is { } route)
        {
            var enclosed = EnclosedMessage.Of(
                reply, operation.TransactionId, new EntityInstance(EntityType.Monitor, Rank), operation.Session.Features);
            Effects.Add(new MonitorEffect.SendToMonitor(route.Address, new MRoute(route.ForwardId, enclosed, 0)));
        }
        else
        {
            Send(operation.Session, reply, operation.TransactionId);
        }
    }

    /// <summary>
    /// Finishes an operation without a reply. Every operation that gets no reply must be finished this way, or the monitor that
    /// forwarded it keeps it indefinitely.
    /// </summary>
    public void NoReply(MonitorOperation operation)
    {
        if (!operation.HasReply && operation.Route is { } route)
        {
            Effects.Add(new MonitorEffect.SendToMonitor(route.Address, new MRoute(route.ForwardId, null, 0)));
        }

        operation.HasReply = true;
    }

    /// <summary>
    /// Finishes a forwarded operation by asking the forwarding monitor to reply with its own OSD maps, starting at an epoch.
    /// </summary>
    internal void ReplyWithOwnMaps(MonitorOperation operation, ForwardRoute route, uint from)
    {
        operation.HasReply = true;
        Effects.Add(new MonitorEffect.SendToMonitor(route.Address, new MRoute(route.ForwardId, null, from)));
    }

    /// <summary>Finishes an operation without a change and without a reply.</summary>
    public UpdateOutcome Ignore(MonitorOperation operation)
    {
        NoReply(operation);
        return UpdateOutcome.Done;
    }

    /// <summary>Sends a message to a client of this monitor. It is dropped if the client is connected to another monitor.</summary>
    public void Send(MonitorSession session, Message message, ulong transactionId = 0)
    {
        if (message is MMonCommandAck)
        {
            Activity.End(session, transactionId, Now);
        }

        if (session.Connection != 0)
        {
            Budget.Charge(StepBudget.BytesPerMessage + message.Data.Length);
            Effects.Add(new MonitorEffect.Send(session.Connection, message, transactionId, session.Features));
        }
    }

    /// <summary>Sends a message to another monitor in the monmap.</summary>
    public void SendToMonitor(string name, Message message)
    {
        if (MonMap.Monitors.TryGetValue(name, out var monitor) && name != Name)
        {
            Effects.Add(new MonitorEffect.SendToMonitor(monitor.Addresses.ToString(), message));
        }
    }

    /// <summary>Sends a subscription update that brings the client to <paramref name="version"/>.</summary>
    public void Deliver(MonitorSession session, SessionSubscription subscription, Message message, ulong version)
    {
        Send(session, message);
        subscription.Next = version + 1;
        if (subscription.IsOnce)
        {
            session.Unsubscribe(subscription.What);
        }
    }

    /// <summary>
    /// Sends each subscriber of a service the updates that it lacks. Updates that exceed the step's budget are deferred.
    /// </summary>
    /// <param name="which">Selects the subscription names to update; null for all names of the service.</param>
    public void UpdateSubscribers(MonitorService service, Func<string, bool>? which = null)
    {
        foreach (var (session, subscription) in _subscribers.Find(name => service.Offers(name) && which?.Invoke(name) != false))
        {
            UpdateOrDefer(service, session, subscription);
        }
    }

    internal void UpdateOrDefer(MonitorService service, MonitorSession session, SessionSubscription subscription)
    {
        if (AwaitsReader(session, subscription))
        {
            CongestedUpdates.Add(session, subscription);
        }
        else if (Budget.IsSpent && session.Type != EntityType.Manager)
        {
            DeferredUpdates.Add(session, subscription);
        }
        else
        {
            service.Update(session, subscription);
        }
    }

    /// <summary>Queues the rest of a history, from version <paramref name="next"/> on.</summary>
    internal void ContinueLater(MonitorSession session, SessionSubscription subscription, ulong next)
    {
        subscription.Next = next;
        subscription.IsCatchingUp = true;
        DeferredUpdates.Add(session, subscription);
    }

    // Unless it is still catching up, a manager must see a change before the reply to a later command. There are few managers.
    internal bool AwaitsReader(MonitorSession session, SessionSubscription subscription) =>
        (session.Type != EntityType.Manager || subscription.IsCatchingUp) && IsCongested(session);

    internal bool IsCongested(MonitorSession session) => Budget.Pressure?.IsCongested(session.Connection) == true;

    /// <summary>Closes the connection of a client of this monitor.</summary>
    public void Close(MonitorSession session, string reason)
    {
        if (session.Connection != 0)
        {
            Effects.Add(new MonitorEffect.Close(session.Connection, reason));
        }
    }

    /// <summary>Adds an entry from this monitor to the cluster log.</summary>
    /// <param name="channel"><c>cluster</c> or <c>audit</c>.</param>
    public void Log(LogLevel level, string text, string channel = "cluster") => Logged?.Invoke(level, channel, text);

    /// <summary>Receives the entries for the cluster log. The log service sets it.</summary>
    internal Action<LogLevel, string, string>? Logged { get; set; }

    /// <summary>Dispatches a request again after the next state change, such as a new quorum. The core sets it.</summary>
    internal Action<MonitorOperation>? RetryLater { get; set; }

    /// <summary>Dispatches a request again in a later step. The core sets it.</summary>
    internal Action<MonitorOperation>? Defer { get; set; }

    /// <summary>Whether some requests are waiting for a step that has time for them. The core sets it.</summary>
    internal Func<bool> HasBacklog { get; set; } = static () => false;

    /// <summary>Lists the names of running monitors that cannot talk to each other. The core sets it.</summary>
    internal Func<IEnumerable<(string One, string Other)>> BrokenLinks { get; set; } = static () => [];

    /// <summary>The monitors whose disks are so slow that a quorum avoids them, with the longest sync of each.</summary>
    internal Func<IEnumerable<(string Name, TimeSpan Sync)>> FailingDisks { get; set; } = static () => [];

    internal void Configure(ConfigSnapshot config)
    {
        if (config == _announced)
        {
            return;
        }

        Options = MonitorSettings.Apply(_startedWith, config);
        Effects.Add(new MonitorEffect.Configured(config));
        foreach (var notice in ConfigReport.NewNotices(config, _announced))
        {
            var level = notice.IsWarning ? DaemonLogLevel.Warning : DaemonLogLevel.Information;
            Effects.Add(new MonitorEffect.Report(level, notice.Text));
        }

        _announced = config;
    }

    internal void Add(MonitorSession session)
    {
        _sessions[session.Connection] = session;
        session.Subscribers = _subscribers;
    }

    internal MonitorSession? Find(long connection) => _sessions.GetValueOrDefault(connection);

    internal void Remove(long connection)
    {
        if (!_sessions.Remove(connection, out var session))
        {
            return;
        }

        DeferredUpdates.Remove(connection);
        CongestedUpdates.Remove(connection);
        foreach (var name in session.Subscriptions.Keys)
        {
            _subscribers.Remove(name, session);
        }
    }
}
