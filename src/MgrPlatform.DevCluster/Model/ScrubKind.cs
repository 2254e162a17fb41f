namespace MgrPlatform.DevCluster.Model;

/// <summary>Each kind includes those before it.</summary>
internal enum ScrubKind
{
    None,
    Shallow,
    Deep,
}
