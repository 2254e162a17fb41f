namespace MgrPlatform.Wire.Maps.Quorum;

/// <summary>The kind of a store operation, with Ceph's codes.</summary>
public enum StoreOperationKind : byte
{
    Put = 1,
    Erase = 2,
    Compact = 3,
    EraseRange = 4,
}
