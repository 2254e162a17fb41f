using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>The replies of one commit. They are stored in the same transaction as its changes.</summary>
/// <param name="First">The number of the oldest row that is still stored. This commit or an earlier one erased all older rows.</param>
internal sealed record ReplyRow(ulong First, IReadOnlyList<RecordedReply> Replies) : IWireType<ReplyRow>
{
    private const byte Version = 1;

    public static int MinimumSize => sizeof(ulong) + sizeof(uint);

    public static ReplyRow Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var row = new ReplyRow(reader.ReadUInt64(), reader.ReadList<RecordedReply>());
        reader.EndStruct(scope);
        return row;
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, Version);
        writer.WriteUInt64(First);
        writer.WriteList([.. Replies]);
        writer.EndStruct(scope);
    }
}
