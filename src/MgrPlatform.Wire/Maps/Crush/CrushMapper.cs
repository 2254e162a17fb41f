using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>
/// Places data by a map's rules: the same number leads to the same devices here as in every daemon and client of Ceph. Pure.
/// A map whose buckets contain each other in a circle is refused when the mapper is made.
/// </summary>
public sealed class CrushMapper
{
    /// <summary>What stands where no device could be found.</summary>
    public const int NoDevice = CrushSelection.None;

    /// <exception cref="Encoding.WireFormatException">The buckets do not form trees.</exception>
    public CrushMapper(CrushMap map) => Compiled = CompiledCrushMap.Of(map);

    internal CompiledCrushMap Compiled { get; }

    /// <summary>The rule for a pool: the one of its ruleset, type and size; -1 for none.</summary>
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

    /// <summary>Up to <paramref name="count"/> devices for a number; <see cref="NoDevice"/> for places that stay empty.</summary>
    /// <param name="weights">By device, 0x10000 for one that takes its whole share.</param>
    /// <param name="chooseArgs">The choose args to use; those that hold for all pools if there are none of this number.</param>
    public int[] Map(int rule, uint input, int count, IReadOnlyList<uint> weights, long chooseArgs) =>
        new CrushRuleRunner(Compiled, rule, count, weights, chooseArgs).Run(input).ToArray();
}
