using System.Collections.ObjectModel;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>The CRUSH hierarchy and rules. The encoding starts with a magic number and has no version.</summary>
public sealed partial record CrushMap : IWireType<CrushMap>
{
    /// <summary>The ID of the compat weight set, which also applies to clients from before Luminous.</summary>
    public const long CompatChooseArgs = -1;
    private const uint Magic = 0x00010000;

    private static readonly Codec<OrderedDictionary<int, int>> Shadows = Codecs.Map(Codecs.Int32, Codecs.Int32);
    private static readonly Codec<CrushChooseArg[]> ChooseArgCodec = Codecs.List(Codecs.Of<CrushChooseArg>());

    public static int MinimumSize => 16;

    public int MaxDevices { get; init; }

    /// <summary>The buckets by slot, which is -1 - ID. An unused slot is null.</summary>
    public IReadOnlyList<CrushBucket?> Buckets { get; init; } = [];

    /// <summary>The rules by ID. An unused ID is null.</summary>
    public IReadOnlyList<CrushRule?> Rules { get; init; } = [];

    public IReadOnlyDictionary<int, string> TypeNames { get; init; } = ReadOnlyDictionary<int, string>.Empty;

    public IReadOnlyDictionary<int, string> ItemNames { get; init; } = ReadOnlyDictionary<int, string>.Empty;

    public IReadOnlyDictionary<int, string> RuleNames { get; init; } = ReadOnlyDictionary<int, string>.Empty;

    public CrushTunables Tunables { get; init; } = CrushTunables.Jewel;

    /// <summary>The device class of each device and shadow bucket.</summary>
    public IReadOnlyDictionary<int, int> ItemClasses { get; init; } = ReadOnlyDictionary<int, int>.Empty;

    public IReadOnlyDictionary<int, string> ClassNames { get; init; } = ReadOnlyDictionary<int, string>.Empty;

    /// <summary>The ID of the shadow bucket for each bucket and device class.</summary>
    public IReadOnlyDictionary<int, OrderedDictionary<int, int>> ClassBuckets { get; init; } =
        ReadOnlyDictionary<int, OrderedDictionary<int, int>>.Empty;

    public IReadOnlyDictionary<long, CrushChooseArg[]> ChooseArgs { get; init; } = ReadOnlyDictionary<long, CrushChooseArg[]>.Empty;

    public static CrushMap Decode(ref WireReader reader)
    {
        var magic = reader.ReadUInt32();
        if (magic != Magic)
        {
            throw new WireFormatException($"a CRUSH map begins with 0x{magic:x8}, not with 0x{Magic:x8}", reader.Position);
        }

        var buckets = new CrushBucket?[reader.ReadCount(sizeof(uint))];
        var rules = new CrushRule?[reader.ReadCount(sizeof(uint))];
        var maxDevices = reader.ReadInt32();
        for (var i = 0; i < buckets.Length; i++)
        {
            buckets[i] = CrushBucket.DecodeSlot(ref reader);
        }

        for (var i = 0; i < rules.Length; i++)
        {
            rules[i] = reader.ReadUInt32() == 0 ? null : reader.Read<CrushRule>();
        }

        return new CrushMap
        {
            MaxDevices = maxDevices,
            Buckets = buckets,
            Rules = rules,
            TypeNames = reader.ReadMap(Codecs.Int32, Codecs.String),
            ItemNames = reader.ReadMap(Codecs.Int32, Codecs.String),
            RuleNames = reader.ReadMap(Codecs.Int32, Codecs.String),
            Tunables = reader.Read<CrushTunables>(),
            ItemClasses = reader.ReadMap(Codecs.Int32, Codecs.Int32),
            ClassNames = reader.ReadMap(Codecs.Int32, Codecs.String),
            ClassBuckets = reader.ReadMap(Codecs.Int32, Shadows),
            ChooseArgs = reader.ReadMap(Codecs.Int64, ChooseArgCodec),
        };
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt32(Magic);
        writer.WriteUInt32((uint)Buckets.Count);
        writer.WriteUInt32((uint)Rules.Count);
        writer.WriteInt32(MaxDevices);
        foreach (var bucket in Buckets)
        {
            CrushBucket.EncodeSlot(writer, bucket);
        }

        foreach (var rule in Rules)
        {
            writer.WriteUInt32(rule is null ? 0u : 1u);
            rule?.Encode(writer);
        }

        writer.WriteMap(TypeNames, Codecs.Int32, Codecs.String);
        writer.WriteMap(ItemNames, Codecs.Int32, Codecs.String);
        writer.WriteMap(RuleNames, Codecs.Int32, Codecs.String);
        writer.Write(Tunables);
        writer.WriteMap(ItemClasses, Codecs.Int32, Codecs.Int32);
        writer.WriteMap(ClassNames, Codecs.Int32, Codecs.String);
        writer.WriteMap(ClassBuckets, Codecs.Int32, Shadows);
        writer.WriteMap(ChooseArgs, Codecs.Int64, ChooseArgCodec);
    }

    /// <summary>Returns null for a device or an unknown ID.</summary>
    public CrushBucket? BucketOf(int id) => id < 0 && -1 - id < Buckets.Count ? Buckets[-1 - id] : null;

    /// <summary>Whether only clients that support choose args can use this map.</summary>
    public bool HasIncompatibleChooseArgs =>
        ChooseArgs.Count > 1
        || ChooseArgs.Any(static pair =>
            pair.Key != CompatChooseArgs || pair.Value.Any(static arg => arg.WeightSets.Count > 1 || arg.Ids.Count > 0));
}
