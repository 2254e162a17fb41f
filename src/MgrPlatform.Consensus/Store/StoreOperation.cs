namespace MgrPlatform.Consensus.Store;

/// <summary>One change to the store.</summary>
/// <param name="Value">The value of a put, or empty for other operations. The array must not be modified afterwards.</param>
/// <param name="EndKey">The exclusive end of a range. Used only by range operations.</param>
public sealed record StoreOperation(StoreOperationKind Kind, string Prefix, string Key, byte[] Value, string EndKey = "");
