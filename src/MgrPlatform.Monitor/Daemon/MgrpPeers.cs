using MgrPlatform.Consensus.Messages;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// Distinguishes mgrp monitors from Ceph's. Both use the same messages, some with different meanings, and a ceph-mon aborts when an mgrp
/// monitor is in its quorum. An unidentified peer is therefore sent only probes and the sync data it requests, and a ceph-mon is sent
/// nothing.
/// </summary>
internal sealed class MgrpPeers
{
    /// <summary>The required-features value in mgrp probes ("MgrPlatf"). Ceph's monitors send zero and ignore the field.</summary>
    public const Features Mark = (Features)0x4d6772506c617466;

    // A peer with the monitors' key may connect from any address.
    private const int MaxAddresses = 1024;

    private readonly Dictionary<string, bool> _isMgrp = [];

    /// <summary>Returns false for a message from a ceph-mon, which must not reach the quorum state machine.</summary>
    public bool Accepts(string address, Message message)
    {
        var isKnown = _isMgrp.TryGetValue(address, out var wasMgrp);
        var isMgrp = message switch
        {
            MMonProbe probe => probe.RequiredFeatures == Mark,
            _ when isKnown => null,
            _ => Identify(message),
        };
        if (isMgrp is { } identified && (isKnown || _isMgrp.Count < MaxAddresses))
        {
            _isMgrp[address] = identified;
        }

        return isMgrp ?? (!isKnown || wasMgrp);
    }

    public bool IsMgrp(string address) => _isMgrp.GetValueOrDefault(address);

    public bool MaySend(string address, QuorumMessage message) =>
        _isMgrp.TryGetValue(address, out var isMgrp) ? isMgrp : message is ProbeMessage or SyncMessage;

    /// <summary>Whether the message shows that its sender belongs to an existing cluster.</summary>
    public static bool HasCluster(Message message) =>
        message is MMonProbe { Quorum.Count: > 0 } or MMonProbe { PaxosLast: > 0 } or MMonProbe { HasEverJoined: true }
            or MMonProbe { Operation: MonProbeOperation.MissingFeatures };

    private static bool? Identify(Message message) => message switch
    {
        MMonElection { MonMap: { } map } election => election.Release == Release.Pacific && HasMgrpFormat(map),
        MMonPing ping => ping.Scores is null, // ceph-mon always sends connectivity scores.
        _ => null,
    };

    private static bool HasMgrpFormat(MonMap map) => map.StructVersion >= MonMap.TentacleVersion;
}
