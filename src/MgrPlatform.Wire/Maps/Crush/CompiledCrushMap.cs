using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>A CRUSH map that was checked for loops and prepared for drawing. There is one per <see cref="CrushMap"/> instance.</summary>
internal sealed class CompiledCrushMap
{
    private static readonly ConditionalWeakTable<CrushMap, CompiledCrushMap> Cache = [];

    private readonly ConcurrentDictionary<long, CompiledBucket?[]> _bucketsByChooseArgs = new();

    private CompiledCrushMap(CrushMap map)
    {
        CrushTree.CheckDepth(map);
        Map = map;
    }

    public CrushMap Map { get; }

    /// <exception cref="Encoding.WireFormatException">The buckets do not form trees.</exception>
    public static CompiledCrushMap Of(CrushMap map) => Cache.GetValue(map, static map => new CompiledCrushMap(map));

    /// <summary>The buckets by slot, with these choose args, or with the compat weight set if the map has none with this ID.</summary>
    public CompiledBucket?[] Buckets(long chooseArgs) => _bucketsByChooseArgs.GetOrAdd(
        Map.ChooseArgs.ContainsKey(chooseArgs) ? chooseArgs : CrushMap.CompatChooseArgs, Compile, Map);

    /// <summary>Whether both maps give the same devices for every rule and input. Names and device classes do not count.</summary>
    public static bool PlaceAlike(CrushMap left, CrushMap right) =>
        ReferenceEquals(left, right)
        || (left.MaxDevices == right.MaxDevices
            && left.Tunables == right.Tunables
            && AllAlike(left.Buckets, right.Buckets, AreAlike)
            && AllAlike(left.Rules, right.Rules, AreAlike)
            && left.ChooseArgs.Count == right.ChooseArgs.Count
            && left.ChooseArgs.All(set => right.ChooseArgs.TryGetValue(set.Key, out var other) && AllAlike(set.Value, other, AreAlike)));

    private static CompiledBucket?[] Compile(long chooseArgs, CrushMap map)
    {
        var choices = new Dictionary<uint, CrushChooseArg>();
        foreach (var choice in map.ChooseArgs.GetValueOrDefault(chooseArgs, []))
        {
            choices[choice.BucketIndex] = choice;
        }

        var buckets = new CompiledBucket?[map.Buckets.Count];
        for (var slot = 0; slot < buckets.Length; slot++)
        {
            if (map.Buckets[slot] is { } bucket)
            {
                buckets[slot] = new CompiledBucket(bucket, choices.GetValueOrDefault((uint)(-1 - bucket.Id)));
            }
        }

        return buckets;
    }

    private static bool AllAlike<T>(IReadOnlyList<T?> left, IReadOnlyList<T?> right, Func<T, T, bool> areAlike)
        where T : class =>
        left.Count == right.Count
        && left.Zip(right).All(pair => pair is ({ } first, { } second) ? areAlike(first, second) : pair is (null, null));

    private static bool AreAlike(CrushBucket left, CrushBucket right) =>
        (left.Id, left.Type, left.Algorithm) == (right.Id, right.Type, right.Algorithm)
        && left.Items.SequenceEqual(right.Items)
        && left.Weights.SequenceEqual(right.Weights)
        && left.Derived.SequenceEqual(right.Derived);

    private static bool AreAlike(CrushRule left, CrushRule right) => left.Type == right.Type && left.Steps.SequenceEqual(right.Steps);

    private static bool AreAlike(CrushChooseArg left, CrushChooseArg right) =>
        left.BucketIndex == right.BucketIndex
        && left.Ids.SequenceEqual(right.Ids)
        && AllAlike(left.WeightSets, right.WeightSets, static (first, second) => first.SequenceEqual(second));
}
