using MgrPlatform.Consensus;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Quorum;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Receives messages from other monitors, and filters out foreign senders.</summary>
internal sealed partial class QuorumDriver
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly MgrpPeers _mgrpPeers = new();
    private readonly OutdatedPeers _outdatedPeers = new();
    private long _foreignMessages;
    private TimeSpan _nextWarningAt;

    public NoQuorumWarning NoQuorumWarning => field ??= new NoQuorumWarning(_monitor, _machine);

    public IReadOnlyList<string> ListPingTargets() =>
        _monitor.IsWithdrawn ? [] : [.. _machine.Map.Members.Select(static member => member.Address).Where(_mgrpPeers.IsMgrp)];

    public void OnMessage(string address, Message message)
    {
        // A probe from another cluster goes to the state machine even if it is from a ceph-mon. The machine drops and counts it.
        if (!_mgrpPeers.Accepts(address, message) && (message is not MMonProbe other || other.Fsid == _monitor.Fsid))
        {
            OnCephMonMessage(address, message);
            return;
        }

        if (IsFromSeparateHistory(message))
        {
            WarnRateLimited(
                $"{address} has this cluster's fsid but formed a separate cluster: its store was created with a monmap that does not "
                + "list this monitor. Its messages are ignored. Stop it, delete its store, and run 'mgrp mon mkfs' with one --mon "
                + "for each monitor");
            return;
        }

        if (message is MMonElection election && !_outdatedPeers.Accepts(address, election, isMember: RankOf(address) >= 0))
        {
            var name = _machine.Map.Members.FirstOrDefault(member => member.Address == address)?.Name;
            WarnRateLimited(OutdatedPeers.Describe(name is null ? address : $"mon.{name} at {address}", election));
            return;
        }

        try
        {
            if (WireMapping.FromWire(message) is { } known)
            {
                Step(new QuorumInput.Received(address, known));
                WarnIfForeign(address);
            }
        }
        catch (WireFormatException error)
        {
            _monitor.Effects.Add(
                new MonitorEffect.Report(LogLevel.Warning, $"cannot decode {message.Kind.Type} from {address}: {error.Message}"));
        }
    }

    public void OnConnectionLost(string address)
    {
        _outdatedPeers.Forget(address);
        Step(new QuorumInput.ConnectionReset(address));
    }

    /// <summary>
    /// Handles a message from a ceph-mon. It gets no reply, because that would make it abort. If this monitor's store is still
    /// empty, it was pointed at the wrong cluster and exits before it can do harm. Otherwise it only logs a warning, because an
    /// incoming connection must not be able to stop a working monitor.
    /// </summary>
    private void OnCephMonMessage(string address, Message message)
    {
        var who = message is MMonProbe probe ? $"mon.{probe.Name} at {address}" : address;
        if (_machine.LastCommitted == 0 && !_machine.HasJoined)
        {
            if (MgrpPeers.HasCluster(message))
            {
                _monitor.Effects.Add(new MonitorEffect.Exit(
                    IsFailure: true,
                    $"{who} is one of Ceph's own monitors (ceph-mon). An mgrp monitor cannot join its cluster, because that would crash "
                    + "Ceph's monitors. That cluster was not changed. Run ceph-mon here, or create a cluster of only mgrp monitors with a "
                    + "new fsid"));
            }
        }
        else
        {
            WarnRateLimited(
                $"{who} is one of Ceph's own monitors (ceph-mon) and is ignored: it cannot join mgrp monitors. Stop it. The first "
                + $"release of mgrp looks the same; in that case, upgrade all monitors to {OutdatedPeers.OldestSupported} first");
        }
    }

    /// <summary>
    /// Detects a separate cluster with the same fsid, whose history a store sync would mix with this one's. Monitors that share a
    /// history have the same creation time in their monmaps.
    /// </summary>
    private bool IsFromSeparateHistory(Message message)
    {
        var map = message switch
        {
            MMonProbe probe => probe.MonMap,
            MMonElection election => election.MonMap,
            _ => null,
        };
        return map is { Epoch: > 0 } && map.Fsid == _monitor.Fsid && _machine.HasJoined && _monitor.MonMap.Epoch > 0
            && map.Created != _monitor.MonMap.Created;
    }

    private void WarnRateLimited(string text)
    {
        if (_monitor.Elapsed >= _nextWarningAt)
        {
            _nextWarningAt = _monitor.Elapsed + WarningInterval;
            _monitor.Effects.Add(new MonitorEffect.Report(LogLevel.Warning, text));
        }
    }

    /// <summary>
    /// Returns the address as the monmap writes it. A configured hint may name a monitor by only one of its two addresses.
    /// </summary>
    private string AsInMap(string address) => _machine.Map.RankOf(address) >= 0 ? address : _machine.Map.Members
        .FirstOrDefault(member => member.Name != _monitor.Name && MonitorAddresses.HaveSameEndpoint(member.Address, address))
        ?.Address ?? address;

    /// <summary>
    /// Logs a rate-limited warning if the last message was dropped as foreign. A monitor of another cluster that has the same mon.
    /// key keeps probing indefinitely.
    /// </summary>
    private void WarnIfForeign(string address)
    {
        var dropped = _machine.Dropped(DropReason.WrongCluster);
        if (dropped == _foreignMessages)
        {
            return;
        }

        _foreignMessages = dropped;
        WarnRateLimited($"{address} is a monitor of another cluster; {dropped} messages from other clusters were dropped");
    }
}
