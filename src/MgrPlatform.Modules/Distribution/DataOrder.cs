namespace MgrPlatform.Modules.Distribution;

/// <summary>What the operator allows a package command to do with the module's stored data.</summary>
/// <param name="IsForced">Code may start on data of a later version.</param>
/// <param name="Restores">Such data is replaced with a copy that the code can read.</param>
/// <param name="SkipsCopy">No copy is kept of data that is migrated or replaced.</param>
internal readonly record struct DataOrder(bool IsForced, bool Restores, bool SkipsCopy);
