using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Adapts the monitor's store to the read-only interface of the Consensus project.</summary>
internal sealed class QuorumStore(IMonitorStore store) : IQuorumStore
{
    public byte[]? Get(string prefix, string key) => store.Get(prefix, key);

    public IEnumerable<KeyValuePair<string, byte[]>> Scan(string prefix, string after, int limit) =>
        store.Read(prefix, after).Where(entry => after.Length == 0 || entry.Key != after).Take(limit);
}
