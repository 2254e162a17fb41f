using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>A module's next code, with the options and data that change in the same step.</summary>
/// <param name="Code">What runs once <paramref name="Wanted"/> is committed.</param>
/// <param name="Wanted">Null removes the package.</param>
/// <param name="Options">A null value removes the option.</param>
internal sealed record PackageChange(Plugin Code, Installation? Wanted, DataPolicy Policy, Dictionary<string, string?>? Options = null)
{
    /// <summary>A return to a copy is not watched: undoing it would migrate that copy, and not restore the newer data.</summary>
    public Installation? RecordFor(DataPlan data) =>
        Wanted is not null && data.Restored is not null ? Wanted with { Watch = null } : Wanted;
}
