using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Quorum;

/// <summary>Store operations that are applied atomically: a Paxos value, or a chunk of a sync.</summary>
/// <param name="Bytes">The total size of all keys and values, which Ceph uses to limit a sync chunk.</param>
public sealed record StoreTransaction(IReadOnlyList<StoreOperation> Operations, ulong Bytes, ulong Keys) : IWireType<StoreTransaction>
{
    private const byte Version = 2;
    private const byte OldestReader = 1;

    public static int MinimumSize => 6;

    public static StoreTransaction Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, Version);
        var operations = reader.ReadList<StoreOperation>();
        var bytes = reader.ReadUInt64();
        var keys = reader.ReadUInt64();
        reader.EndStruct(scope);
        return new StoreTransaction(operations, bytes, keys);
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.WriteList(Operations);
        writer.WriteUInt64(Bytes);
        writer.WriteUInt64(Keys);
        writer.EndStruct(scope);
    }
}
