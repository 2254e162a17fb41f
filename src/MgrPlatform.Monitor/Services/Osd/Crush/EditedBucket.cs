using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>A mutable copy of a bucket. Only straw2 buckets can be edited; the legacy kinds are passed through unchanged.</summary>
internal sealed class EditedBucket
{
    private readonly CrushBucket? _untouched;

    public EditedBucket(int id, ushort type)
    {
        Id = id;
        Type = type;
    }

    public EditedBucket(CrushBucket bucket)
    {
        _untouched = bucket.Algorithm == CrushAlgorithm.Straw2 ? null : bucket;
        Id = bucket.Id;
        Type = bucket.Type;
        Items.AddRange(bucket.Items);
        Weights.AddRange(Enumerable.Range(0, bucket.Items.Count).Select(bucket.ItemWeight));
    }

    public int Id { get; }

    public ushort Type { get; }

    public List<int> Items { get; } = [];

    public List<uint> Weights { get; } = [];

    public bool IsFixed => _untouched is not null;

    public uint Weight => Total(Weights);

    public static uint Total(IEnumerable<uint> weights) =>
        weights.Sum(static weight => (long)weight) is var sum and <= uint.MaxValue ? (uint)sum : throw WeightOverflow();

    /// <summary>The error for a weight that would overflow the 16.16 format, and so place data by a different weight.</summary>
    public static CommandException WeightOverflow() => new(
        75, "(75) Value too large for defined data type: a device's weight must be below 32768, and a bucket's below 65536. "
            + "The weight of a device is its size in TiB");

    public void Add(int item, uint weight)
    {
        Items.Add(item);
        Weights.Add(weight);
    }

    public void RemoveAt(int at)
    {
        Items.RemoveAt(at);
        Weights.RemoveAt(at);
    }

    public CrushBucket Build() => _untouched ?? AsStraw2();

    public CrushBucket AsStraw2() => new(Id, Type, CrushAlgorithm.Straw2, 0, Weight, [.. Items], [.. Weights], []);
}
