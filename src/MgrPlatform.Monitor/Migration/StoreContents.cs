using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Maps.Service;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Reads the state of a cluster from a private copy of either kind of store.</summary>
internal sealed class StoreContents(IMonitorStore store, StoreKind kind)
{
    private static readonly Codec<OrderedDictionary<string, ProgressEvent>> ProgressCodec =
        Codecs.Map(Codecs.String, Codecs.Of<ProgressEvent>());

    public IMonitorStore Store => store;

    public StoreKind Kind => kind;

    /// <summary>The last committed Paxos version, before <see cref="CommitAcceptedChange"/>.</summary>
    public ulong LastChange { get; } = store.GetNumber(StoreKeys.Paxos, StoreKeys.LastCommitted);

    public MonMap MonMap => StoredMonMap.Read(store);

    public FsMap FsMap => store.Load<FsMap>(StoreLayout.FsMap, MonitorTransaction.Version(Last(StoreLayout.FsMap)));

    public MgrMap MgrMap => store.Load<MgrMap>(StoreLayout.MgrMap, MonitorTransaction.Version(Last(StoreLayout.MgrMap)));

    public OsdMap OsdMap => store.Load<OsdMap>(StoreLayout.OsdMap, StoreLayout.FullKey(Last(StoreLayout.OsdMap)));

    public byte[] OsdMapBytes => Get(StoreLayout.OsdMap, StoreLayout.FullKey(Last(StoreLayout.OsdMap)));

    public AuthDatabase Auth => AuthDatabase.Read(store, kind);

    public IEnumerable<KeyValuePair<string, byte[]>> PurgedSnaps => store.Read(StoreLayout.PurgedSnapsPrefix(kind), StoreLayout.PurgedKeys)
        .TakeWhile(static entry => entry.Key.StartsWith(StoreLayout.PurgedKeys, StringComparison.Ordinal));

    public ulong First(string prefix) => store.GetNumber(prefix, StoreKeys.FirstCommitted);

    public ulong Last(string prefix) => store.GetNumber(prefix, StoreKeys.LastCommitted);

    public byte[] Get(string prefix, string key) =>
        store.Get(prefix, key) ?? throw new MonitorStoreException($"the store has no {prefix}/{key}");

    public byte[] Get(string prefix, ulong version) => Get(prefix, MonitorTransaction.Version(version));

    /// <exception cref="MonitorStoreException">The store is empty, partly synced or damaged.</exception>
    public void RequireCluster()
    {
        if (store.Get(StoreKeys.MonSync, StoreKeys.InSync) is not null)
        {
            throw new MonitorStoreException("the monitor was stopped while it copied its store from another; use another monitor's store");
        }

        // ceph-kvstore-tool stops at a damaged block without an error. This counter sorts last, so it is then missing.
        if (LastChange == 0)
        {
            throw new MonitorStoreException("the store is damaged, or its monitor has never been in a quorum; use another monitor's store");
        }

        foreach (var prefix in StoreLayout.Counters)
        {
            if (First(prefix) > Last(prefix))
            {
                throw new MonitorStoreException(
                    $"the store is damaged: {prefix} has first_committed {First(prefix)} and last_committed {Last(prefix)}");
            }
        }
    }

    /// <summary>
    /// Applies the change that the monitor had accepted but not committed when it stopped. The leader may have committed and acknowledged
    /// it, so it must not be dropped. The next election would have committed it too.
    /// </summary>
    public void CommitAcceptedChange()
    {
        var version = LastChange + 1;
        if (store.Get(StoreKeys.Paxos, version) is null)
        {
            return;
        }

        var stored = store.Load<Wire.Maps.Quorum.StoreTransaction>(StoreKeys.Paxos, MonitorTransaction.Version(version));
        var change = new MonitorTransaction().Append(stored.Operations);
        store.Apply(change.Put(StoreKeys.Paxos, StoreKeys.LastCommitted, version));
        store.Sync();
    }

    /// <summary>Returns the manager's last report, encoded for the given kind of store.</summary>
    public byte[] EncodeManagerReport(StoreKind wanted)
    {
        var key = MonitorTransaction.Version(Last(StoreLayout.MgrStat));
        return StoreReading.Decode(StoreLayout.MgrStat, key, Get(StoreLayout.MgrStat, key), (ref reader) =>
        {
            var writer = new WireWriter();
            if (wanted == StoreKind.Mgrp)
            {
                writer.WriteBool(true);
            }

            // ceph-mon stores an empty digest until a manager has reported, and mgrp stores none.
            var hasDigest = kind == StoreKind.Ceph || reader.ReadBool();
            writer.Write(hasDigest ? reader.Read<PgMapDigest>() : new PgMapDigest());
            writer.Write(reader.Read<ServiceMap>());
            ProgressCodec.Write(writer, ProgressCodec.Read(ref reader));
            return writer.ToArray();
        });
    }
}
