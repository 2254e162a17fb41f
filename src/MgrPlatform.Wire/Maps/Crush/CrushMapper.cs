using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>
/// Runs a map's CRUSH rules, with the same results as Ceph's daemons and clients. The constructor rejects a map whose buckets form a loop.
/// </summary>
public sealed class CrushMapper
{
    /// <summary>Marks a position for which no device was found.</summary>
    public const int NoDevice = CrushSelection.None;

    /// <exception cref="Encoding.WireFormatException">The buckets do not form trees.</exception>
    public CrushMapper(CrushMap map) => Compiled = CompiledCrushMap.Of(map);

    internal CompiledCrushMap Compiled { get; }

    /// <summary>Returns the ID of the rule that matches a pool's ruleset, type and size, or -1.</summary>
    public int FindRule(int ruleset, PoolType type, int size)
    {
        var rules = Compiled.Map.Rules;
        for (var id = 0; id < rules.Count; id++)
        {
            if (rules[id] is { } rule && rule.Ruleset == ruleset && rule.PoolType == type
                && rule.MinSize <= size && rule.MaxSize >= size)
            {
                return id;
            }
        }

        return -1;
    }

    /// <summary>Maps an input to at most <paramref name="count"/> devices. Unfilled positions are <see cref="NoDevice"/>.</summary>
    /// <param name="weights">The reweight of each device; 0x10000 is 1.</param>
    /// <param name="chooseArgs">The ID of the choose args. If the map has none with this ID, the compat weight set is used.</param>
    public int[] Map(int rule, uint input, int count, IReadOnlyList<uint> weights, long chooseArgs) =>
        new CrushRuleRunner(Compiled, rule, count, weights, chooseArgs).Run(input).ToArray();
}
