using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Data.Options;

/// <summary>A stored value that a module's code does not allow. It omits the value, which may be a secret.</summary>
/// <param name="Name">The option's name, which may begin with a manager's name and a slash.</param>
/// <param name="Expected">What the declaration allows.</param>
/// <param name="IsSecret">The declaration marks the option as secret.</param>
internal sealed record InvalidOption(string Module, string Name, string Expected, bool IsSecret)
{
    public string Key => StoreKey.Of(Module, Name);

    public string Problem => $"the option {Key} has an invalid value; expected {Expected}";

    /// <summary>Finds the invalid values among those that a manager can read.</summary>
    /// <param name="manager">Null for every manager.</param>
    public static IEnumerable<InvalidOption> FindAll(OptionTable table, string module, KeySnapshot stored, string? manager) =>
        from pair in stored.Below(StoreKey.PrefixOf(module))
        where manager is null || !pair.Key.Contains('/') || pair.Key.StartsWith($"{manager}/", StringComparison.Ordinal)
        let invalid = table.CheckStored(pair.Key, pair.Value)
        where invalid is not null
        select invalid;
}
