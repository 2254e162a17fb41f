using System.Buffers;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>What a message to a runner has besides its value, which is its <c>params</c>, <c>result</c> or <c>error</c>.</summary>
/// <param name="Method">One of the protocol's names, which need no escaping. Null for a response.</param>
/// <param name="Member">The name of the value.</param>
internal readonly record struct MessageHead(long? Id, string? Method, string Member)
{
    /// <summary>Added to the name of a value that is passed as a file.</summary>
    public const string FileSuffix = "_file";

    /// <summary>More than any head needs.</summary>
    private const int MaxLength = 128;

    public bool IsNotification => Id is null && Method is not null;

    public bool IsError => Member == "error";

    private static ReadOnlySpan<byte> LineEnd => "}\n"u8;

    public static MessageHead Call(string method, long? id) => new(id, method, "params");

    public static MessageHead Result(long id) => new(id, null, "result");

    public static MessageHead Error(long? id) => new(id, null, "error");

    public static bool Fits(long valueLength, int messageBytes) => valueLength + MaxLength <= messageBytes;

    /// <summary>Moves the value out of its buffer.</summary>
    public byte[] ToLine(OutputBuffer value)
    {
        var head = Format();
        var line = GC.AllocateUninitializedArray<byte>(head.Length + value.Length + LineEnd.Length);
        Encoding.ASCII.GetBytes(head, line);
        value.MoveTo(line.AsSpan(head.Length));
        LineEnd.CopyTo(line.AsSpan(^LineEnd.Length));
        return line;
    }

    public byte[] ToLine(Action<Utf8JsonWriter> writeValue)
    {
        using var value = new OutputBuffer(OutputBuffer.MaxOutputLength);
        JsonBytes.WriteTo(value, writeValue);
        return ToLine(value);
    }

    /// <summary>A message frame up to its data.</summary>
    public LineBuffer ToFrame(Action<Utf8JsonWriter> writeValue, uint stream, int dataLength)
    {
        var frame = FrameHeader.Reserve(Outbox.ShortBytes - FrameHeader.Bytes);
        Encoding.ASCII.GetBytes(Format(), frame);
        JsonBytes.WriteTo(frame, writeValue);
        frame.Write(LineEnd);
        new FrameHeader(FrameKind.Message, stream, frame.Length - FrameHeader.Bytes, dataLength).WriteTo(frame);
        return frame;
    }

    public byte[] ToFileLine(string path) => (this with { Member = Member + FileSuffix }).ToLine(writer => writer.WriteStringValue(path));

    private string Format() => (Id, Method) switch
    {
        ({ } id, null) => $"{{\"jsonrpc\":\"2.0\",\"id\":{id},\"{Member}\":",
        ({ } id, _) => $"{{\"jsonrpc\":\"2.0\",\"id\":{id},\"method\":\"{Method}\",\"{Member}\":",
        (null, null) => $"{{\"jsonrpc\":\"2.0\",\"id\":null,\"{Member}\":",
        (null, _) => $"{{\"jsonrpc\":\"2.0\",\"method\":\"{Method}\",\"{Member}\":",
    };
}
