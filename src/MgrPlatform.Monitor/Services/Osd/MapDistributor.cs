using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Sends OSD map epochs, on request and unsolicited. OSDs do not subscribe to every epoch: a few receive each one and spread it with their
/// heartbeats. Each monitor notifies some of its own clients, in rotation.
/// </summary>
internal sealed class MapDistributor(OsdMapService service)
{
    private const int EpochsInOneMessage = 40;
    private const int NotifiedAtOnce = 2;
    private const ulong CachedEpochs = 8;

    // After a commit thousands of clients want the same few epochs.
    private readonly Dictionary<ulong, byte[]> _newestIncrementals = [];
    private (ulong Epoch, byte[]? Bytes) _newestFull;
    private uint _sharedEpoch;
    private long _lastNotified;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    public void ShareWithSome()
    {
        if (Map.Epoch == _sharedEpoch || !Monitor.IsInQuorum)
        {
            return;
        }

        var isNewStart = _sharedEpoch == 0;
        _sharedEpoch = Map.Epoch;
        var osds = Monitor.Sessions.Where(session => session.Osd is { } osd && Map.IsUp(osd)).ToList();
        if (osds.Count == 0 || isNewStart)
        {
            return;
        }

        foreach (var session in NextOf(osds))
        {
            Monitor.Send(session, MapsFrom(Map.Epoch).First());
        }
    }

    public void Deliver(MonitorSession session, SessionSubscription subscription)
    {
        var messages = MapsFrom(subscription.Next).ToList();
        foreach (var message in messages.SkipLast(1))
        {
            Monitor.Send(session, message);
        }

        Monitor.Deliver(session, subscription, messages[^1], service.LastCommitted);
    }

    /// <summary>The incrementals from epoch <paramref name="next"/> on, or the newest full map if that is 0.</summary>
    public IEnumerable<MOSDMap> MapsFrom(ulong next)
    {
        if (next == 0)
        {
            yield return MapMessage(ReadOnlyDictionary<uint, byte[]>.Empty, Only(service.LastCommitted, ReadFull(service.LastCommitted)));
            yield break;
        }

        if (next < service.FirstCommitted)
        {
            yield return MapMessage(
                ReadOnlyDictionary<uint, byte[]>.Empty, Only(service.FirstCommitted, service.GetFull(service.FirstCommitted)));
            next = service.FirstCommitted + 1;
        }

        while (next <= service.LastCommitted)
        {
            var changes = new SortedDictionary<uint, byte[]>();
            var end = Math.Min(service.LastCommitted, next + EpochsInOneMessage - 1);
            for (; next <= end; next++)
            {
                changes[(uint)next] = ReadIncremental(next) ?? throw new MonitorStoreException($"the store has no {service.Name}/{next}");
            }

            yield return MapMessage(changes, ReadOnlyDictionary<uint, byte[]>.Empty);
        }
    }

    /// <summary>Replies with the epochs from <paramref name="next"/> on. If there are none, the request gets no reply.</summary>
    public void ReplyMaps(MonitorOperation operation, ulong next)
    {
        if (next == 0 || next > service.LastCommitted)
        {
            SendMaps(operation, next);
        }
        else if (operation.Route is { SendsOwnMaps: true } route)
        {
            Monitor.ReplyWithOwnMaps(operation, route, (uint)next);
        }
        else if (Monitor.Budget.IsSpent && Monitor.Defer is { } defer)
        {
            operation.MapsOwedFrom = next;
            defer(operation);
        }
        else
        {
            SendMaps(operation, next);
        }
    }

    /// <summary>Like <see cref="ReplyMaps"/>, but neither defers the reply nor leaves it to the forwarding monitor.</summary>
    public void SendMaps(MonitorOperation operation, ulong next)
    {
        if (next > service.LastCommitted)
        {
            Monitor.NoReply(operation);
            return;
        }

        var messages = MapsFrom(next).ToList();
        if (messages.Count > 1 && operation.Route is not null)
        {
            Monitor.Reply(operation, MapsFrom(0).First()); // A forwarded request can have only one reply, so send the newest full map.
            return;
        }

        // Send the oldest first, because an OSD ignores maps that do not follow its own.
        Monitor.Reply(operation, messages[0]);
        foreach (var message in messages.Skip(1))
        {
            Monitor.Send(operation.Session, message);
        }
    }

    // Sends as many maps as are available and fit in one message. A client that needs more asks again.
    public void ReplyWanted(MonitorOperation operation, MMonGetOSDMap wanted)
    {
        var session = operation.Session;
        if (!session.May("osd", CapPermissions.Read))
        {
            Monitor.NoReply(operation);
            return;
        }

        var maps = Epochs(wanted.FullFirst, wanted.FullLast, ReadFull, EpochsInOneMessage);
        var changes = Epochs(wanted.ChangesFirst, wanted.ChangesLast, ReadIncremental, EpochsInOneMessage - maps.Count);
        Monitor.Reply(operation, MapMessage(changes, maps));
    }

    public UpdateOutcome ReplyUnchanged(MonitorOperation operation, uint epoch)
    {
        ReplyMaps(operation, epoch + 1);
        return UpdateOutcome.Done;
    }

    private IEnumerable<MonitorSession> NextOf(List<MonitorSession> osds)
    {
        var first = Math.Max(0, osds.FindIndex(session => session.Connection > _lastNotified));
        for (var i = 0; i < Math.Min(NotifiedAtOnce, osds.Count); i++)
        {
            var session = osds[(first + i) % osds.Count];
            _lastNotified = session.Connection;
            yield return session;
        }
    }

    private SortedDictionary<uint, byte[]> Epochs(uint first, uint last, Func<ulong, byte[]?> read, int max)
    {
        var found = new SortedDictionary<uint, byte[]>();
        var end = first == 0 ? 0 : Math.Min(last, service.LastCommitted);
        for (var epoch = Math.Max(first, service.FirstCommitted); epoch <= end && found.Count < max; epoch++)
        {
            found[(uint)epoch] = read(epoch) ?? throw new MonitorStoreException($"the store has no epoch {epoch} of {service.Name}");
        }

        return found;
    }

    /// <summary>Saves the leader from reading the map that it has just encoded back from the store.</summary>
    public void SetNewestFull(ulong epoch, byte[]? bytes) => _newestFull = (epoch, bytes);

    public byte[]? ReadFull(ulong epoch)
    {
        if (epoch == service.LastCommitted && _newestFull.Epoch != epoch)
        {
            _newestFull = (epoch, service.GetFull(epoch));
        }

        return _newestFull.Epoch == epoch ? _newestFull.Bytes : service.GetFull(epoch);
    }

    private byte[]? ReadIncremental(ulong epoch)
    {
        if (_newestIncrementals.TryGetValue(epoch, out var bytes))
        {
            return bytes;
        }

        bytes = service.GetVersion(epoch);
        if (bytes is not null && IsCached(epoch))
        {
            foreach (var old in _newestIncrementals.Keys.Where(known => !IsCached(known)).ToList())
            {
                _newestIncrementals.Remove(old);
            }

            _newestIncrementals[epoch] = bytes;
        }

        return bytes;
    }

    private bool IsCached(ulong epoch) => epoch + CachedEpochs > service.LastCommitted;

    private MOSDMap MapMessage(IReadOnlyDictionary<uint, byte[]> changes, IReadOnlyDictionary<uint, byte[]> maps)
    {
        Monitor.Budget.Charge(changes.Values.Concat(maps.Values).Sum(static bytes => (long)bytes.Length));
        var message = new MOSDMap(
            Monitor.Fsid, changes, maps, (uint)service.FirstCommitted, (uint)service.LastCommitted,
            ReadOnlyDictionary<long, SnapInterval[]>.Empty);
        return message.WrittenFor(OsdReleases.Encoding(Map.Daemons.RequireOsdRelease));
    }

    private SortedDictionary<uint, byte[]> Only(ulong epoch, byte[]? map) =>
        new() { [(uint)epoch] = map ?? throw new MonitorStoreException($"the store has no {service.Name}/full_{epoch}") };
}
