namespace MgrPlatform.Manager.Sidecar;

/// <summary>A write to the sidecar's store.</summary>
/// <param name="Value">Null removes the key.</param>
internal readonly record struct StoreChange(string Key, byte[]? Value);
