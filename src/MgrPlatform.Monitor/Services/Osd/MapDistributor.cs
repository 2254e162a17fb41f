using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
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
    // Ceph's INCSUBOSDMAP. A client with this feature subscribes again if one message did not bring it up to date.
    private const Features AsksForMore = (Features)(1 << 10);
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
            Monitor.Send(session, MapsFrom(Map.Epoch));
        }
    }

    /// <summary>Sends the next piece of the history. The rest follows as the client reads it, unless the client asks for it.</summary>
    public void Deliver(MonitorSession session, SessionSubscription subscription)
    {
        var message = MapsFrom(subscription.Next);
        var last = message.Incrementals.Keys.Concat(message.Maps.Keys).Max();
        if (last == service.LastCommitted || (subscription.IsOnce && message.Maps.Count == 0 && session.Features.HasFlag(AsksForMore)))
        {
            Monitor.Deliver(session, subscription, message, last);
            return;
        }

        Monitor.Send(session, message);
        Monitor.ContinueLater(session, subscription, last + 1);
    }

    /// <summary>
    /// One piece of the incrementals from epoch <paramref name="next"/> on. For epoch 0 it is the newest full map instead, and for a
    /// trimmed epoch the oldest.
    /// </summary>
    public MOSDMap MapsFrom(ulong next)
    {
        var none = ReadOnlyDictionary<uint, byte[]>.Empty;
        if (next >= service.FirstCommitted)
        {
            return MapMessage(ReadPiece(next, service.LastCommitted, ReadIncremental), none);
        }

        var epoch = next == 0 ? service.LastCommitted : service.FirstCommitted;
        return MapMessage(none, ReadPiece(epoch, epoch, ReadFull));
    }

    /// <summary>Replies with the epochs from <paramref name="next"/> on. If there are none, the request gets no reply.</summary>
    public void ReplyMaps(MonitorOperation operation, ulong next)
    {
        if (next == 0 || next > service.LastCommitted)
        {
            SendMaps(operation, next);
        }
        else if (operation.Route is { } route)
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

        var session = operation.Session;
        if (!Monitor.IsCongested(session))
        {
            Monitor.Reply(operation, MapsFrom(next)); // The message names the newest epoch, and the OSD subscribes to the rest.
            return;
        }

        // An OSD that is far behind can send many requests that each need the same maps. One later update serves them all.
        Monitor.NoReply(operation);
        var subscription = session.Subscriptions.GetValueOrDefault(OsdMapService.MapSubscription)
            ?? session.Subscribe(OsdMapService.MapSubscription, next, isOnce: true);
        Monitor.CongestedUpdates.Add(session, subscription);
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

        var maps = ReadPiece(wanted.FullFirst, wanted.FullLast, ReadFull);
        var changes = ReadPiece(wanted.ChangesFirst, wanted.ChangesLast, ReadIncremental, StepBudget.VersionsPerPiece - maps.Count);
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

    private SortedDictionary<uint, byte[]> ReadPiece(
        ulong first, ulong last, Func<ulong, byte[]?> read, int max = StepBudget.VersionsPerPiece)
    {
        var found = new SortedDictionary<uint, byte[]>();
        var end = first == 0 ? 0 : Math.Min(last, service.LastCommitted);
        var room = StepBudget.BytesPerPiece;
        for (var epoch = Math.Max(first, service.FirstCommitted); epoch <= end && found.Count < max && room > 0; epoch++)
        {
            var bytes = read(epoch) ?? throw new MonitorStoreException($"the store has no epoch {epoch} of {service.Name}");
            found[(uint)epoch] = bytes;
            room -= bytes.Length;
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
}
