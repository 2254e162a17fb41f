using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Auth;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Client.Monitors;

/// <summary>Dispatches the messages from a monitor: maps become events, and replies complete their requests.</summary>
internal sealed class MonitorInbox(SubscriptionTable subscriptions)
{
    private const string LogPrefix = "log-";

    // Ceph's monitors send an empty manager map with this epoch to notify a manager that it is not the active one.
    private const uint NullEpoch = uint.MaxValue;

    private static readonly string[] LogNames = ["log-debug", "log-info", "log-sec", "log-warn", "log-error"];

    private readonly OsdMapFollower _osdMaps = new();
    private uint _mgrEpoch;
    private uint _fsEpoch;
    private uint _fsUserEpoch;
    private uint _serviceEpoch;

    public MonMap? MonMap { get; private set; }

    /// <summary>The latest epoch received of each map whose version Ceph's monitors can report, or 0 if none has arrived.</summary>
    public (string Map, uint Epoch)[] Epochs => [("osdmap", _osdMaps.Map?.Epoch ?? 0), ("fsmap", _fsEpoch)];

    /// <summary>Whether the monitors have sent this entity's options, which may be empty.</summary>
    public bool HasConfig { get; private set; }

    /// <summary>What a session that is not ready yet waits for.</summary>
    public string FirstMissing => this switch
    {
        { MonMap: null } => "monmap",
        { HasConfig: false } => "configuration",
        _ => "rotating keys",
    };

    /// <summary>The last OSD map message could not be applied, and a full map was requested.</summary>
    public bool NeedsFullOsdMap => _osdMaps.NeedsFullMap;

    /// <summary>Adds or restarts a subscription. A cluster log subscription replaces any other one.</summary>
    public void Want(string name, ulong start, bool once)
    {
        if (name.StartsWith(LogPrefix, StringComparison.Ordinal))
        {
            // The monitor keeps only one log subscription. If several were sent after a reconnect, it would keep an arbitrary one.
            foreach (var other in LogNames.Where(other => other != name))
            {
                subscriptions.Drop(other);
            }
        }

        subscriptions.Want(name, start, once);
    }

    public void Take(
        MonitorClientInput.Received received,
        PendingCommands commands,
        TicketKeeper tickets,
        ClusterLogQueue log,
        Moment now,
        ICollection<MonitorClientEffect> effects)
    {
        switch (received.Message)
        {
            case MMonCommandAck ack when commands.Remove(received.TransactionId):
                var result = new CommandResult(ack.Result, ack.Data, ack.Status);
                effects.Add(new MonitorClientEffect.Replied(received.TransactionId, result));
                break;
            case MMonCommandAck:
                break; // The command was abandoned or has timed out.
            case MMonGetVersionReply reply when commands.Remove(reply.Handle):
                effects.Add(new MonitorClientEffect.VersionReceived(reply.Handle, reply.Newest, reply.Oldest));
                break;
            case MAuthReply reply:
                TakeAuth(tickets.Take(reply, now), tickets, effects);
                break;
            case MLogAck ack:
                log.Acknowledge(ack.Last);
                break;
            case MMonMap message:
                TakeMonMap(message.Map, effects);
                break;
            case MOSDMap message:
                TakeOsdMaps(message, effects);
                break;
            default:
                TakeMap(received.Message, effects);
                break;
        }
    }

    private static void TakeAuth(TicketChange change, TicketKeeper tickets, ICollection<MonitorClientEffect> effects)
    {
        if (change == TicketChange.Tickets)
        {
            effects.Add(new MonitorClientEffect.TicketsChanged(tickets.Tickets, tickets.Tickets!.GlobalId));
            Happened(new MonitorEvent.KeysRenewed(Rotating: false), effects);
        }
        else if (change == TicketChange.RotatingKeys)
        {
            effects.Add(new MonitorClientEffect.RotatingKeysChanged(tickets.RotatingKeys!));
            Happened(new MonitorEvent.KeysRenewed(Rotating: true), effects);
        }
    }

    private void TakeMap(Message message, ICollection<MonitorClientEffect> effects)
    {
        switch (message)
        {
            case MConfig config:
                HasConfig = true;
                Happened(new MonitorEvent.ConfigChanged(config.Options), effects);
                break;
            case MMgrMap { Map.Epoch: NullEpoch }:
                Happened(new MonitorEvent.ManagerDismissed(), effects);
                break;
            case MMgrMap { Map: var map } when IsNewer("mgrmap", map.Epoch, ref _mgrEpoch) || map.Epoch == 0:
                Happened(new MonitorEvent.MgrMapChanged(map), effects);
                break;
            case MFSMap { Map: var map } when IsNewer("fsmap", map.Epoch, ref _fsEpoch):
                Happened(new MonitorEvent.FsMapChanged(map), effects);
                break;
            case MFSMapUser { Map: var map } when IsNewer("fsmap.user", map.Epoch, ref _fsUserEpoch):
                Happened(new MonitorEvent.FsMapUserChanged(map), effects);
                break;
            case MServiceMap { Map: var map } when IsNewer("servicemap", map.Epoch, ref _serviceEpoch):
                Happened(new MonitorEvent.ServiceMapChanged(map), effects);
                break;
            case MMgrMap or MFSMap or MFSMapUser or MServiceMap or MMonSubscribeAck:
                break; // Nothing new.
            case MKVData data:
                // Changes for a dropped subscription can still arrive. They must not stand in for the full list after a reconnect.
                if (!data.Incremental || !subscriptions.AwaitsFullVersion("kv:" + data.Prefix))
                {
                    subscriptions.Got("kv:" + data.Prefix, data.Version);
                }

                Happened(new MonitorEvent.KeysChanged(data), effects);
                break;
            case MMgrDigest digest:
                Happened(new MonitorEvent.DigestArrived(digest.MonStatus, digest.Health), effects);
                break;
            case MLog lines:
                foreach (var name in LogNames)
                {
                    subscriptions.Got(name, lines.PaxosVersion);
                }

                Happened(new MonitorEvent.ClusterLogged(lines.Entries), effects);
                break;
            default:
                Happened(new MonitorEvent.MessageArrived(message), effects);
                break;
        }
    }

    private void TakeMonMap(MonMap map, ICollection<MonitorClientEffect> effects)
    {
        subscriptions.Got("monmap", map.Epoch);
        if (MonMap is null || map.Epoch > MonMap.Epoch)
        {
            MonMap = map;
            Happened(new MonitorEvent.MonMapChanged(map), effects);
        }
    }

    private void TakeOsdMaps(MOSDMap message, ICollection<MonitorClientEffect> effects)
    {
        foreach (var (map, isWhole) in _osdMaps.Take(message))
        {
            Happened(new MonitorEvent.OsdMapChanged(map, isWhole), effects);
        }

        if (_osdMaps.Map is { } newest)
        {
            subscriptions.Got("osdmap", newest.Epoch);
        }

        if (_osdMaps.NeedsFullMap)
        {
            subscriptions.Restart("osdmap");
        }
    }

    private bool IsNewer(string name, uint epoch, ref uint known)
    {
        subscriptions.Got(name, epoch);
        if (epoch <= known)
        {
            return false;
        }

        known = epoch;
        return true;
    }

    private static void Happened(MonitorEvent what, ICollection<MonitorClientEffect> effects) =>
        effects.Add(new MonitorClientEffect.Happened(what));
}
