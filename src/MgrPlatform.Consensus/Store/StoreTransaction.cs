namespace MgrPlatform.Consensus.Store;

/// <summary>Store operations that are applied atomically and in order.</summary>
public sealed record StoreTransaction(IReadOnlyList<StoreOperation> Operations)
{
    public static readonly StoreTransaction Empty = new([]);
}
