using System.Collections.ObjectModel;
using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Quorum;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Converts between the Consensus project's message types and Ceph's monitor-to-monitor messages.</summary>
internal static class WireMapping
{
    /// <summary>Returns null if the message is not part of the quorum protocols.</summary>
    /// <exception cref="WireFormatException">A map or table in the message is malformed.</exception>
    public static QuorumMessage? FromWire(Message message) => message switch
    {
        MMonProbe probe => new ProbeMessage
        {
            Operation = (ProbeOperation)probe.Operation,
            Fsid = probe.Fsid,
            Name = probe.Name,
            Quorum = probe.Quorum,
            Leader = probe.Leader,
            Map = Map(probe.MonMap),
            HasEverJoined = probe.HasEverJoined,
            PaxosFirst = probe.PaxosFirst,
            PaxosLast = probe.PaxosLast,
            RequiredFeatures = (ulong)probe.RequiredFeatures,
            Release = (byte)probe.Release,
        },
        MMonElection election => new ElectionMessage
        {
            Operation = (ElectionOperation)election.Operation,
            Fsid = election.Fsid,
            Epoch = election.Epoch,
            Map = Map(election.MonMap),
            Quorum = election.Quorum,
            Traits =
                new MemberTraits((ulong)election.QuorumFeatures, (ulong)election.MonFeatures, (byte)election.Release, election.Metadata),
            Commands = election.Commands is null ? [] : WireWriter.Encode(election.Commands),
            Silent = [.. election.Scores?.Reports.Values.SelectMany(static report => report.Current.Keys) ?? []],
        },
        MMonPaxos paxos => new PaxosMessage
        {
            Epoch = paxos.Epoch,
            Operation = (PaxosOperation)paxos.Operation,
            FirstCommitted = paxos.FirstCommitted,
            LastCommitted = paxos.LastCommitted,
            PnFrom = paxos.PnFrom,
            Pn = paxos.Pn,
            UncommittedPn = paxos.UncommittedPn,
            Lease = paxos.Lease.ToTimeSpan(),
            LeaseLength = TimeSpan.FromMilliseconds((long)Math.Min(paxos.LatestVersion, int.MaxValue)),
            Sent = paxos.Sent.ToTimeSpan(),
            Values = paxos.Values,
        },
        MMonSync sync => new SyncMessage
        {
            Operation = (SyncOperation)sync.Operation,
            Cookie = sync.Cookie,
            LastCommitted = sync.LastCommitted,
            LastPrefix = sync.LastPrefix,
            LastKey = sync.LastKey,
            Chunk = sync.Chunk,
        },
        MMonPing ping => new PingMessage(ping.Stamp.ToTimeSpan(), (PingKind)ping.Operation)
        {
            Links = ping.Links is { } links ? FromWire(links) : null,
        },
        _ => null,
    };

    /// <param name="ownAddresses">This monitor's addresses, which a join request carries.</param>
    public static Message ToWire(QuorumMessage message, EntityAddressVector ownAddresses) => message switch
    {
        ProbeMessage probe => new MMonProbe
        {
            Operation = (MonProbeOperation)probe.Operation,
            Fsid = probe.Fsid,
            Name = probe.Name,
            Quorum = probe.Quorum,
            Leader = probe.Leader,
            MonMap = QuorumCodec.ToMonMap(probe.Map),
            HasEverJoined = probe.HasEverJoined,
            PaxosFirst = probe.PaxosFirst,
            PaxosLast = probe.PaxosLast,
            RequiredFeatures = MgrpPeers.Mark,
            Release = (Release)probe.Release,
        },
        ElectionMessage election => new MMonElection
        {
            Operation = (MonElectionOperation)election.Operation,
            Fsid = election.Fsid,
            Epoch = election.Epoch,
            MonMap = QuorumCodec.ToMonMap(election.Map),
            Quorum = election.Quorum,
            QuorumFeatures = (Features)election.Traits.Features,
            MonFeatures = (MonFeatures)election.Traits.MonFeatures,
            Release = (Release)election.Traits.Release,
            Metadata = Sorted(election.Traits.Metadata),
            Commands = Table(election.Commands),
            Scores = election.Silent.Count == 0 ? null : Scores(election),
        },
        PaxosMessage paxos => new MMonPaxos
        {
            Epoch = paxos.Epoch,
            Operation = (MonPaxosOperation)paxos.Operation,
            FirstCommitted = paxos.FirstCommitted,
            LastCommitted = paxos.LastCommitted,
            PnFrom = paxos.PnFrom,
            Pn = paxos.Pn,
            UncommittedPn = paxos.UncommittedPn,
            Lease = UTime.From(paxos.Lease),
            // Carries the lease length. No release uses this field for anything else.
            LatestVersion = (ulong)paxos.LeaseLength.TotalMilliseconds,
            Sent = UTime.From(paxos.Sent),
            Values = new ReadOnlyDictionary<ulong, byte[]>(new SortedDictionary<ulong, byte[]>(paxos.Values.ToDictionary())),
        },
        SyncMessage sync => new MMonSync(
            (MonSyncOperation)sync.Operation, sync.Cookie, sync.LastCommitted, sync.LastPrefix, sync.LastKey, sync.Chunk,
            new EntityInstance(EntityType.Monitor, -1), EntityAddress.None),
        PingMessage ping => new MMonPing((MonPingOperation)ping.Kind, UTime.From(ping.Stamp), null, 0)
        {
            Links = ping.Links is { } links ? ToWire(links) : null,
        },
        JoinMessage join => new MMonJoin(
            0, join.Fsid, join.Name, ownAddresses, new SortedDictionary<string, string>(), ForceLocation: false),
        _ => throw new InvalidOperationException($"{message.GetType().Name} has no message of Ceph's"),
    };

    public static Message StalledPing(TimeSpan age) => ToWire(new PingMessage(age, PingKind.Stalled), EntityAddressVector.Empty);

    private static QuorumMap? Map(MonMap? map) => map is null ? null : QuorumCodec.ToQuorum(map);

    private static LinkReport FromWire(MonLinkReport links)
    {
        var report = new LinkReport(links.MapEpoch, links.Unheard, links.Unlinked, links.IsInMinority);
        return links.State is not { } state ? report : report with
        {
            Disk = new DiskReport(
                state.IsDiskFailing,
                state.NeedsFailingDisk,
                TimeSpan.FromMilliseconds(state.SyncMilliseconds),
                TimeSpan.FromMilliseconds(state.SyncLimitMilliseconds)),
            Quorum = state.Quorum.Count > 0 ? new FormedQuorum(state.ElectionEpoch, state.Quorum) : null,
        };
    }

    private static MonLinkReport ToWire(LinkReport links) => new(links.MapEpoch, links.Unheard, links.Unlinked, links.IsInMinority)
    {
        State = links.Disk is not { } disk ? null : new MonStateReport(
            disk.IsFailing,
            disk.NeedsFailingDisk,
            (uint)disk.SyncTime.TotalMilliseconds,
            (uint)disk.SyncLimit.TotalMilliseconds,
            links.Quorum?.Epoch ?? 0,
            links.Quorum?.Ranks ?? []),
    };

    /// <summary>
    /// Encodes the unreachable monitors as Ceph's connectivity scores. Only one report is used, which lists them as down.
    /// </summary>
    private static ConnectionTracker Scores(ElectionMessage election)
    {
        var down = election.Silent.ToDictionary(static rank => rank, static _ => false);
        var report = new ConnectionReport(0, down, ReadOnlyDictionary<int, double>.Empty, election.Epoch, 0);
        return new ConnectionTracker(0, election.Epoch, 0, 0, new Dictionary<int, ConnectionReport> { [0] = report });
    }

    private static MonCommandTable? Table(byte[] commands)
    {
        if (commands.Length == 0)
        {
            return null;
        }

        var reader = new WireReader(commands);
        return reader.Read<MonCommandTable>();
    }

    private static OrderedDictionary<string, string> Sorted(IReadOnlyDictionary<string, string> metadata) =>
        new(metadata.OrderBy(static pair => pair.Key, StringComparer.Ordinal));
}
