using MgrPlatform.Modules.Lifecycle.Data;

namespace MgrPlatform.Modules.Distribution;

/// <summary>The options and data that change in the same step as a module's package.</summary>
/// <param name="Options">A null value removes the option.</param>
/// <param name="Data">It replaces the module's store.</param>
/// <param name="SkipsCopy">The operator wants no copy of the data that is replaced.</param>
internal sealed record PackageExtras(Dictionary<string, string?>? Options = null, StoreCopy? Data = null, bool SkipsCopy = false)
{
    public static PackageExtras None { get; } = new();
}
