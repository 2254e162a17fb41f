namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>A bucket that is prepared for item selection: plain arrays, with one set of choose args already applied.</summary>
internal sealed class CompiledBucket
{
    /// <param name="choice">The choose args for this bucket. Only straw2 uses them.</param>
    public CompiledBucket(CrushBucket bucket, CrushChooseArg? choice)
    {
        Id = bucket.Id;
        Type = bucket.Type;
        Algorithm = bucket.Algorithm;
        Items = AsArray(bucket.Items);
        Weights = AsArray(bucket.Weights);
        Derived = AsArray(bucket.Derived);
        if (Algorithm != CrushAlgorithm.Straw2 || Items.Length == 0)
        {
            return;
        }

        // Choose args that were written for another number of items are ignored.
        var ids = choice?.Ids.Count == Items.Length ? AsArray(choice.Ids) : Items;
        var sets = choice is { WeightSets.Count: > 0 } ? choice.WeightSets : [Weights];
        Straws = [.. sets.Select(set => new Straw2Bucket(Items, ids, set.Length == Items.Length ? set : Weights, CrushHash.WideKernel))];
    }

    public int Id { get; }

    public int Type { get; }

    public CrushAlgorithm Algorithm { get; }

    public int[] Items { get; }

    public uint[] Weights { get; }

    public uint[] Derived { get; }

    /// <summary>For a straw2 bucket, by position in the result; the last one also serves all later positions.</summary>
    public Straw2Bucket[] Straws { get; } = [];

    private static T[] AsArray<T>(IReadOnlyList<T> list) => list as T[] ?? [.. list];
}
