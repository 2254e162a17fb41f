using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;

namespace MgrPlatform.Conformance.Tests.Replay;

/// <summary>A line or a frame. The replay has its own codec, so that a mistake in the product's cannot cancel itself out.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Stream">The number of its stream, or 0.</param>
/// <param name="Head">The text of a line, or the head of a frame.</param>
/// <param name="Data">The data of a frame.</param>
internal sealed record WireItem(FrameKind Kind, uint Stream, byte[] Head, byte[] Data)
{
    private const byte Mark = 0xFF;
    private const int HeaderBytes = 14;

    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    /// <summary>What the host sends for a line of a transcript.</summary>
    public static WireItem Of(JsonObject line)
    {
        var frame = line["frame"];
        var head = Encoding.UTF8.GetBytes((line["message"] ?? frame?["head"])?.ToJsonString() ?? "");
        var data = (string?)frame?["hex"] is { } hex ? Convert.FromHexString(hex) : Encoding.UTF8.GetBytes((string?)frame?["text"] ?? "");
        var kind = frame is null ? FrameKind.Line : Enum.Parse<FrameKind>((string?)frame["kind"] ?? "message", ignoreCase: true);
        return new WireItem(kind, (uint?)frame?["stream"] ?? 0, head, data);
    }

    /// <summary>The pattern for <see cref="ToJson"/> that a line of a transcript stands for.</summary>
    public static JsonObject PatternOf(JsonObject line)
    {
        var pattern = line.DeepClone().AsObject();
        pattern.Remove("from");
        if (!pattern.TryAdd("frame", null) && pattern["frame"] is JsonObject frame)
        {
            frame.TryAdd("kind", "message");
            frame.TryAdd("stream", 0);
        }

        return pattern;
    }

    /// <returns>Null when the connection is closed.</returns>
    public static async Task<WireItem?> ReadAsync(BufferedStream reader)
    {
        var header = new byte[HeaderBytes];
        var line = new List<byte>();
        while (await reader.ReadAsync(header.AsMemory(0, 1)) == 1)
        {
            if (line.Count == 0 && header[0] == Mark)
            {
                await reader.ReadExactlyAsync(header.AsMemory(1));
                var (head, data) = (new byte[NumberAt(6)], new byte[NumberAt(10)]);
                await reader.ReadExactlyAsync(head);
                await reader.ReadExactlyAsync(data);
                return new WireItem((FrameKind)header[1], NumberAt(2), head, data);
            }

            if (header[0] == '\n')
            {
                return new WireItem(FrameKind.Line, 0, [.. line], []);
            }

            line.Add(header[0]);
        }

        return null;

        uint NumberAt(int position) => BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(position));
    }

    public byte[] Encode()
    {
        if (Kind == FrameKind.Line)
        {
            return [.. Head, (byte)'\n'];
        }

        byte[] frame = [Mark, (byte)Kind, .. new byte[HeaderBytes - 2], .. Head, .. Data];
        BinaryPrimitives.WriteUInt32LittleEndian(frame.AsSpan(2), Stream);
        BinaryPrimitives.WriteInt32LittleEndian(frame.AsSpan(6), Head.Length);
        BinaryPrimitives.WriteInt32LittleEndian(frame.AsSpan(10), Data.Length);
        return frame;
    }

    public JsonNode? ParseHead() => Head.Length == 0 ? null : JsonNode.Parse(StrictUtf8.GetString(Head));

    public JsonObject ToJson()
    {
        var isMessage = Kind is FrameKind.Line or FrameKind.Message;
        return new JsonObject
        {
            ["message"] = isMessage ? ParseHead() ?? throw new FormatException("the runner sent an empty message") : null,
            ["frame"] = Kind == FrameKind.Line ? null : new JsonObject
            {
                ["kind"] = Kind.ToString().ToLowerInvariant(),
                ["stream"] = Stream,
                ["head"] = isMessage ? null : ParseHead(),
                ["text"] = Encoding.UTF8.GetString(Data),
                ["hex"] = Convert.ToHexStringLower(Data),
            },
        };
    }
}
