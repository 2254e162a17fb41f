using MgrPlatform.Consensus.Messages;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// Tells this program's monitors from Ceph's own. Both use the same words, and mean other things by some: a ceph-mon aborts when one of
/// ours is in its quorum. So until a peer has shown what it is it is sent nothing but probes and what it asks to copy, and one of Ceph's is
/// sent nothing at all.
/// </summary>
internal sealed class Fellows
{
    /// <summary>
    /// What our probes have for required features ("MgrPlatf"). Ceph's monitors leave zero there and do not read it, and so do ours of the
    /// first release.
    /// </summary>
    public const Features Mark = (Features)0x4d6772506c617466;

    // Whoever has the monitors' key may come from any address.
    private const int MostAddresses = 1024;

    private readonly Dictionary<string, bool> _isOurs = [];

    /// <summary>False when it comes from a monitor of Ceph's own, whose words must not reach the quorum's machine.</summary>
    public bool Hears(string address, Message message)
    {
        var isKnown = _isOurs.TryGetValue(address, out var wasOurs);
        var isOurs = message is MMonProbe probe ? Judge(probe) : isKnown ? null : Judge(message);
        if (isOurs is { } judged && (isKnown || _isOurs.Count < MostAddresses))
        {
            _isOurs[address] = judged;
        }

        return isOurs ?? (!isKnown || wasOurs);
    }

    public bool IsMgrp(string address) => _isOurs.GetValueOrDefault(address);

    public bool MaySend(string address, QuorumMessage message) =>
        _isOurs.TryGetValue(address, out var isOurs) ? isOurs : message is ProbeMessage or SyncMessage;

    /// <summary>Whether it says that it has a cluster, or speaks for one.</summary>
    public static bool HasCluster(Message message) =>
        message is MMonProbe { Quorum.Count: > 0 } or MMonProbe { PaxosLast: > 0 } or MMonProbe { HasEverJoined: true }
            or MMonProbe { Operation: MonProbeOperation.MissingFeatures };

    /// <summary>Null when it could be either: one that begins, and asks.</summary>
    private static bool? Judge(MMonProbe probe) =>
        probe.RequiredFeatures == Mark ? true
        // From here on ours of the first release: always Pacific, with a map in the form of Tentacle, and versions also in a question.
        : probe.Release != Release.Pacific ? false
        : probe.MonMap is { } map ? IsOurs(map)
        : probe.PaxosLast > 0 ? true
        : probe.HasEverJoined ? false
        : null;

    private static bool? Judge(Message message) => message switch
    {
        MMonElection { MonMap: { } map } election => election.Release == Release.Pacific && IsOurs(map),
        MMonPing ping => ping.Scores is null, // Ceph's always have them.
        _ => null,
    };

    private static bool IsOurs(MonMap map) => map.StructVersion >= MonMap.TentacleVersion;
}
