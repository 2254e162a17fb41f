using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>One OSD of an <see cref="OsdFleet"/>. Only the fleet's loop calls the members that are not of its interface.</summary>
internal sealed partial class FleetOsd : ISimulatedOsd
{
    public const OsdState Fullness = OsdState.NearFull | OsdState.BackfillFull | OsdState.Full;

    private const uint BeaconSeconds = 300;

    // Thousands of endpoints share the process, and their peers send the keepalives.
    private static readonly MessengerOptions Options = MessengerOptions.Default with
    {
        Tick = TimeSpan.FromSeconds(10),
        HandshakeTimeout = TimeSpan.FromMinutes(1),
        KeepaliveInterval = TimeSpan.FromMinutes(2),
        KeepaliveTimeout = TimeSpan.FromMinutes(10),
    };

    private readonly OsdFleet _fleet;
    private readonly MessengerEndpoint _endpoint;
    private readonly OsdMachine _machine;
    private readonly IReadOnlyDictionary<string, string> _metadata;
    private readonly Guid _uuid;
    private readonly List<OsdEffect> _effects = [];
    private readonly TaskCompletionSource _up = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isStopRequested;

    private FleetOsd(OsdIdentity identity, OsdFleet fleet)
    {
        Id = identity.Id;
        _fleet = fleet;
        _uuid = identity.Uuid;
        _metadata = identity.Metadata;
        _machine = new OsdMachine(Id, _ => fleet.FindCreated(Id));
        var entity = new LocalEntity(EntityType.Osd, EntityAddressVector.Empty, identity.Former?.Nonce ?? MessengerEndpoint.NewNonce(), Id);
        _endpoint = fleet.CreateEndpoint(entity, Options);
        Link = new OsdLink(Id, identity.Key, _endpoint, fleet);
        Reporter = new OsdReporter(Id, fleet);
    }

    public int Id { get; }

    public OsdLink Link { get; }

    public OsdReporter Reporter { get; }

    public bool IsUp => _machine.IsUp;

    public Task<string> Completion => _ended.Task;

    private EntityAddressVector Addresses => _endpoint.Self.Addresses;

    /// <summary>Listens on loopback. Safe from any thread.</summary>
    public static async Task<FleetOsd> ListenAsync(OsdIdentity identity, OsdFleet fleet, CancellationToken cancellationToken)
    {
        var osd = new FleetOsd(identity, fleet);
        var accept = new AcceptOptions(
            () => fleet.Monitors.Credentials.VerifierFor(EntityType.Osd, OsdLink.Modes), static _ => PeerPolicy.Lossy, osd.Commands());
        try
        {
            try
            {
                var port = identity.Former?.EndPoint?.Port ?? 0;
                await osd._endpoint.ListenAsync([new IPEndPoint(IPAddress.Loopback, port)], accept, cancellationToken);
            }
            catch (AddressInUseException)
            {
                await osd._endpoint.ListenAsync([new IPEndPoint(IPAddress.Loopback, 0)], accept, cancellationToken);
            }
        }
        catch
        {
            await osd.CloseAsync();
            throw;
        }

        osd._machine.ListensAt(osd.Addresses);
        return osd;
    }

    public Task WhenUpAsync(CancellationToken cancellationToken) => _up.Task.WaitAsync(cancellationToken);

    public void SetLatency(uint milliseconds) => Reporter.SetLatency(milliseconds);

    public bool TrySetCounter(string path, long value) => Reporter.TrySetCounter(path, value);

    public void RequestReport() => Reporter.RequestReport();

    /// <summary>Asks to be marked down and waits until the OSD has exited. After the fleet has stopped, it stays up in the map.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopRequested = true;
        _fleet.Wake();
        await Task.WhenAny(Completion, _fleet.Stopped);
    }

    public ValueTask CloseAsync() => _endpoint.DisposeAsync();

    /// <summary>Reacts to the map, the connections and the time, and reports if that is due.</summary>
    public void Run(ClusterMaps maps, TimeSpan now, ref int handshakes)
    {
        var map = _fleet.AppliedMap;
        var hasNewSession = Link.Maintain(maps, now, ref handshakes);
        if (Link.Refusal is { } refusal)
        {
            End($"the monitors refuse its key: {refusal}");
            return;
        }

        if (hasNewSession)
        {
            Step(new OsdInput.SessionOpened(), now);
        }

        if (hasNewSession || !ReferenceEquals(map, _machine.Map))
        {
            Step(new OsdInput.MapSeen(map), now);
        }

        if (_isStopRequested)
        {
            Step(new OsdInput.StopRequested(), now);
        }

        if (IsUp)
        {
            Reporter.ReportIfDue(Link.Manager, now);
        }
    }

    public void Tick(TimeSpan now)
    {
        Step(new OsdInput.TimePassed(), now);
        var map = _fleet.AppliedMap;
        if (IsUp && _fleet.FullnessOf(Id) is { } fullness && fullness != (map.StateOf(Id) & Fullness))
        {
            Send(new MOSDFull(map.Epoch, map.Epoch, fullness));
        }
    }

    /// <summary>A message is lost if there is no session with a monitor. Every caller repeats it.</summary>
    public void Send(Message message) => Link.Monitor?.Send(message);

    private void Step(OsdInput input, TimeSpan now)
    {
        var wasUp = IsUp;
        _effects.Clear();
        _machine.Step(input, now, _effects);
        _effects.ForEach(Execute);
        if (IsUp && !wasUp)
        {
            _up.TrySetResult();
            Reporter.OnChanged(now);
        }
    }

    private void Execute(OsdEffect effect)
    {
        var map = _fleet.AppliedMap;
        Action? action = effect switch
        {
            OsdEffect.Boot when Link.Monitor is not { IsReady: true } => null, // The machine boots again when a session opens.
            OsdEffect.Boot => SendBoot,
            OsdEffect.MarkMeDown down => () =>
                Send(new MOSDMarkMeDown(down.Epoch, map.Client.Fsid, Id, Addresses, down.Epoch, RequestAck: true, DownAndDead: true)),
            OsdEffect.Beacon beacon => () => Send(Beacon(beacon.Epoch)),
            OsdEffect.Created created => () => Send(new MOSDPGCreated(created.Epoch, created.Pg)),
            OsdEffect.Noted noted => () => LogNote(_fleet.Logger, Id, noted.Text),
            OsdEffect.Ended ended => () => End(ended.Reason),
        };
        action?.Invoke();

        void SendBoot()
        {
            LogBoot(_fleet.Logger, Id, map.Epoch);
            Send(Boot(map));
        }
    }

    private void End(string reason)
    {
        if (_ended.TrySetResult(reason))
        {
            LogExit(_fleet.Logger, Id, reason);
        }
    }

    // The monitors trim no maps until the primary of every PG has reported when it was last clean.
    private MOSDBeacon Beacon(uint epoch)
    {
        var pgs = _fleet.Report(Id, withPgs: true).PgStats;
        var unclean = pgs.Values.Where(static pg => !pg.State.HasFlag(PgState.Clean));
        var lastClean = unclean.Select(static pg => pg.LastEpochClean).Append(epoch).Min();
        return new MOSDBeacon(epoch, [.. pgs.Keys], lastClean, UTime.Zero, BeaconSeconds);
    }

    private MOSDBoot Boot(OsdMap map) => new()
    {
        PaxosVersion = map.Epoch,
        Superblock = new OsdSuperblock
        {
            ClusterFsid = map.Client.Fsid,
            OsdFsid = _uuid,
            WhoAmI = Id,
            CurrentEpoch = map.Epoch,
            OldestMap = 1,
            NewestMap = map.Epoch,
            Weight = 1,
        },
        ClusterAddresses = Addresses,
        HeartbeatBackAddresses = Addresses,
        HeartbeatFrontAddresses = Addresses,
        Metadata = RecordedMetadata.WithAddresses(_metadata, Addresses),
        Features = Features.Default | map.Daemons.ExtraInfos[Id].Features,
    };

    private SimulatedTellCommands Commands() => new(new Dictionary<string, (string, Func<JsonNode>)>
    {
        ["version"] = ("report version of the daemon", () =>
            new JsonObject { ["version"] = _metadata.GetValueOrDefault("ceph_version", "") }),
        ["perf dump"] = ("dump the counters", () => CounterJson.Dump(Reporter.ReadCounters())),
        ["smart"] = ("show the health of its devices", () => JsonNode.Parse(_fleet.Options.Smart)!),
        ["status"] = ("high-level status of OSD", () => new JsonObject
        {
            ["whoami"] = Id,
            ["osd_fsid"] = _uuid.ToString(),
            ["state"] = IsUp ? "active" : "booting",
            ["newest_map"] = _machine.Map?.Epoch ?? 0,
            ["recorded"] = true,
        }),
    });

    [LoggerMessage(EventId = 6101, Level = LogLevel.Information, Message = "osd.{Osd} is booting at epoch {Epoch}")]
    private static partial void LogBoot(ILogger logger, int osd, uint epoch);

    [LoggerMessage(EventId = 6301, Level = LogLevel.Information, Message = "osd.{Osd}: {Note}")]
    private static partial void LogNote(ILogger logger, int osd, string note);

    [LoggerMessage(EventId = 6302, Level = LogLevel.Information, Message = "osd.{Osd} exited: {Reason}")]
    private static partial void LogExit(ILogger logger, int osd, string reason);
}
