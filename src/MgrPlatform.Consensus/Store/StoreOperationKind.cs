namespace MgrPlatform.Consensus.Store;

/// <summary>The kind of a store operation, with Ceph's codes. A Paxos value may contain only these four.</summary>
public enum StoreOperationKind : byte
{
    Put = 1,
    Erase = 2,
    Compact = 3,

    /// <summary>
    /// Erases the keys of a prefix from <see cref="StoreOperation.Key"/> (inclusive) to <see cref="StoreOperation.EndKey"/>
    /// (exclusive). An empty end key means the end of the prefix.
    /// </summary>
    EraseRange = 4,
}
