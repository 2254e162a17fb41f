namespace MgrPlatform.Consensus.Store;

/// <summary>
/// Read access to the monitor's store. Every <see cref="QuorumEffect.Write"/> of an earlier step must be visible, whether or not it
/// has reached the disk. Keys are ordered bytewise.
/// </summary>
public interface IQuorumStore
{
    byte[]? Get(string prefix, string key);

    /// <summary>
    /// Returns, in order, at most <paramref name="limit"/> entries of the prefix whose keys follow <paramref name="after"/>. An
    /// empty <paramref name="after"/> starts at the first key. Implementations should read lazily, because values can be large.
    /// </summary>
    IEnumerable<KeyValuePair<string, byte[]>> Scan(string prefix, string after, int limit);
}
