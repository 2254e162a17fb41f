namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>What an operator's commands show of a module that nothing is changing.</summary>
/// <param name="Version">That of the installed package; null for a plugin directory.</param>
/// <param name="Copies">In the order of their numbers.</param>
internal sealed record Observation(
    int? Version, int? PreviousVersion, string? Option, StoreContent Data, IReadOnlyList<StoreContent> Copies)
{
    public override string ToString() =>
        $"version {Version} after {PreviousVersion}, option '{Option}', data {Data}, copies {string.Join(' ', Copies)}";
}
