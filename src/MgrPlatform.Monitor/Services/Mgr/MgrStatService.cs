using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>
/// Stores what the active manager reports to the monitors: the PG digest, the service map, progress events and health checks.
/// </summary>
public sealed class MgrStatService(MonitorContext monitor) : PaxosService(monitor, "mgrstat")
{
    private static readonly Codec<OrderedDictionary<string, ProgressEvent>> ProgressCodec =
        Codecs.Map(Codecs.String, Codecs.Of<ProgressEvent>());

    private static readonly ServiceMap NoServices = new(0, Wire.Primitives.UTime.Zero, new OrderedDictionary<string, Service>());

    private PgMapDigest? _pendingDigest;
    private ServiceMap _pendingServices = NoServices;
    private IReadOnlyDictionary<string, ProgressEvent> _pendingProgress = new OrderedDictionary<string, ProgressEvent>();
    private IReadOnlyDictionary<string, HealthCheck> _pendingChecks = new SortedDictionary<string, HealthCheck>();

    /// <summary>The latest PG digest; null until a manager has sent one.</summary>
    public PgMapDigest? Digest { get; private set; }

    public ServiceMap Services { get; private set; } = NoServices;

    public IReadOnlyDictionary<string, ProgressEvent> Progress { get; private set; } = new OrderedDictionary<string, ProgressEvent>();

    public override IReadOnlyList<MessageType> Messages => [MessageType.MonMgrReport];

    public override bool Offers(string subscription) => subscription == "servicemap";

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        if (subscription.Next <= Services.Epoch)
        {
            Monitor.Deliver(session, subscription, new MServiceMap(Services), Services.Epoch);
        }
    }

    public override bool TryReply(MonitorOperation operation)
    {
        if (operation.Message is MMonMgrReport report && operation.Session.May("mgr", CapPermissions.Execute)
            && (report.Gid == 0 || report.Gid == Monitor.Service<MgrService>().Map.ActiveGid))
        {
            return false;
        }

        Monitor.NoReply(operation);
        return true;
    }

    public override UpdateOutcome Prepare(MonitorOperation operation)
    {
        Monitor.NoReply(operation);
        var report = (MMonMgrReport)operation.Message;
        try
        {
            // Ceph's monitor aborts on a malformed digest. The mgrp monitor skips the report.
            _pendingDigest = report.DecodeDigest() ?? _pendingDigest;
        }
        catch (WireFormatException error)
        {
            Monitor.Log(Wire.Messages.Mon.LogLevel.Warning, $"Cannot decode a report from {operation.Session.Name}: {error.Message}");
            return UpdateOutcome.Done;
        }

        _pendingServices = report.ServiceMap ?? _pendingServices;
        _pendingProgress = report.ProgressEvents;
        _pendingChecks = report.HealthChecks.Checks;
        return UpdateOutcome.AfterCommit();
    }

    protected override void UpdateFromStore()
    {
        if (LastCommitted == 0 || GetVersion(LastCommitted) is not { } bytes)
        {
            return;
        }

        (Digest, Services, Progress) = StoreReading.Decode(Name, MonitorTransaction.Version(LastCommitted), bytes, static (ref reader) =>
        {
            var digest = reader.ReadBool() ? reader.Read<PgMapDigest>() : null;
            return (digest, reader.Read<ServiceMap>(), ProgressCodec.Read(ref reader));
        });
    }

    protected override void PostRefresh() => Monitor.UpdateSubscribers(this);

    protected override void CreatePending()
    {
        _pendingDigest = Digest;
        _pendingServices = Services;
        _pendingProgress = Progress;
        _pendingChecks = HealthChecks;
    }

    protected override void CreateInitial() => _pendingServices = NoServices with { Epoch = 1 };

    protected override void EncodePending(MonitorTransaction transaction)
    {
        var writer = new WireWriter();
        writer.WriteBool(_pendingDigest is not null);
        _pendingDigest?.Encode(writer);
        writer.Write(_pendingServices);
        ProgressCodec.Write(writer, new(_pendingProgress));
        PutVersion(transaction, writer.ToArray());
    }

    protected override IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth() => _pendingChecks;

    // Each version holds the whole state, so old ones are not needed.
    protected override ulong TrimTo() => LastCommitted > 1 ? LastCommitted - 1 : 0;
}
