using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Writes any number of entries in batches, so that memory does not grow with the store.</summary>
internal sealed class StoreWriter(Action<MonitorTransaction> commit)
{
    private const int BatchBytes = 4 * 1024 * 1024;
    private const int BytesPerEntry = 64;

    private MonitorTransaction _batch = new();
    private long _bytes;

    public static StoreWriter To(IMonitorStore store) => new(batch =>
    {
        store.Apply(batch);
        store.Sync();
    });

    public void Put(string prefix, string key, byte[] value)
    {
        _batch.Put(prefix, key, value);
        _bytes += BytesPerEntry + key.Length + value.Length;
        if (_bytes >= BatchBytes)
        {
            Flush();
        }
    }

    public void Put(string prefix, ulong version, byte[] value) => Put(prefix, MonitorTransaction.Version(version), value);

    public void PutNumber(string prefix, string key, ulong value) => _batch.Put(prefix, key, value);

    public void PutRange(string prefix, ulong first, ulong last)
    {
        PutNumber(prefix, StoreKeys.FirstCommitted, first);
        PutNumber(prefix, StoreKeys.LastCommitted, last);
    }

    /// <summary>
    /// Writes the only version of a service whose history is not converted. The service's counter continues from this version.
    /// </summary>
    public void PutOnlyVersion(string prefix, ulong version, byte[] value)
    {
        PutRange(prefix, version, version);
        Put(prefix, version, value);
    }

    public void Erase(string prefix, string key) => _batch.Erase(prefix, key);

    public void Flush()
    {
        if (!_batch.IsEmpty)
        {
            commit(_batch);
        }

        _batch = new MonitorTransaction();
        _bytes = 0;
    }
}
