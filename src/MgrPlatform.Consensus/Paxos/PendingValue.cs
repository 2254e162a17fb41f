using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>A value that this or another member has accepted, and that this member does not yet know to be committed.</summary>
internal sealed record PendingValue(ulong Version, ulong Pn, byte[] Bytes, StoreTransaction Transaction)
{
    /// <summary>
    /// Whether the value may change the monmap. No lease may outlast such a commit: a removed member would keep serving reads, and
    /// the new quorum would not know to wait for its lease.
    /// </summary>
    public bool ChangesMap => Transaction.Operations.Any(static operation => operation.Prefix == StoreKeys.MonMap);
}
