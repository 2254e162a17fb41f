using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>A write request and its result. Every retry of the request receives this result.</summary>
internal sealed record RecordedReply(RequestIdentity Request, CommandResult Result) : IWireType<RecordedReply>
{
    // No write command returns this much. A longer status or output is stored as empty, but the result code is kept.
    private const int StatusLimit = 4096;
    private const int OutputLimit = 16384;

    public static int MinimumSize => RequestIdentity.MinimumSize + (3 * sizeof(int));

    /// <summary>The approximate size in memory and in the store, in bytes.</summary>
    public int Size => MinimumSize + Encoding.UTF8.GetByteCount(Request.Name.Id) + Result.Status.Length + Result.Output.Length;

    public static RecordedReply Decode(ref WireReader reader)
    {
        var request = reader.Read<RequestIdentity>();
        var code = reader.ReadInt32();
        var status = reader.ReadString();
        return new RecordedReply(request, new CommandResult(code, reader.ReadBlob(), status));
    }

    public void Encode(WireWriter writer)
    {
        writer.Write(Request);
        writer.WriteInt32(Result.Code);
        writer.WriteString(Result.Status.Length <= StatusLimit ? Result.Status : "");
        writer.WriteBlob(Result.Output.Length <= OutputLimit ? Result.Output.Span : default);
    }
}
