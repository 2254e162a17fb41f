using MgrPlatform.Plugins.Rebalance.Planning;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>The moves that give PGs the OSDs that they had before a job or <c>hold</c>.</summary>
/// <param name="Refused">The PGs that cannot return, each with its reason.</param>
internal sealed record UndoPlan(IReadOnlyList<Remap> Moves, IReadOnlyList<string> Refused)
{
    /// <summary>Empty if every PG can return.</summary>
    public string DescribeRefused() =>
        Refused is [var first, ..] ? $"{Wording.Count(Refused.Count, "PG")} cannot return, such as {first}" : "";
}
