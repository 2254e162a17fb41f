using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>
/// Encodes and decodes admin socket replies. Ceph's protocol has no result code, so a failure's text begins with <c>ERROR:</c>.
/// </summary>
internal static partial class AdminSocketReply
{
    /// <summary>
    /// Encodes the length and the text. With <paramref name="withResult"/>, a second frame follows, which holds the code, the
    /// status and the output's length as JSON.
    /// </summary>
    internal static byte[] Encode(CommandResult result, bool withResult)
    {
        // A successful reply contains only the output, and Ceph drops the status. mgrp sends the status if there is no output.
        byte[] before;
        if (result.Code < 0)
        {
            before = Encoding.UTF8.GetBytes($"{ErrorLine(result.Code)}\n{result.Status}\n");
        }
        else if (result.Output.IsEmpty)
        {
            before = Encoding.UTF8.GetBytes(result.Status);
        }
        else
        {
            before = [];
        }

        var parts = withResult
            ? JsonSerializer.SerializeToUtf8Bytes(new Parts(result.Code, result.Status, result.Output.Length), Strict.Default.Parts)
            : [];
        var reply = new byte[4 + before.Length + result.Output.Length + (withResult ? 4 + parts.Length : 0)];
        BinaryPrimitives.WriteUInt32BigEndian(reply, (uint)(before.Length + result.Output.Length));
        before.CopyTo(reply.AsSpan(4));
        result.Output.Span.CopyTo(reply.AsSpan(4 + before.Length));
        if (withResult)
        {
            var second = reply.AsSpan(4 + before.Length + result.Output.Length);
            BinaryPrimitives.WriteUInt32BigEndian(second, (uint)parts.Length);
            parts.CopyTo(second[4..]);
        }

        return reply;
    }

    /// <summary>Decodes a reply's text, and its result frame if there is one.</summary>
    /// <exception cref="FormatException">The result frame is malformed.</exception>
    internal static CommandResult Decode(ReadOnlyMemory<byte> text, ReadOnlyMemory<byte>? parts)
    {
        if (parts is not { } json)
        {
            return TryReadErrorLine(text.Span, out var errno, out var length)
                ? new CommandResult(-errno, ReadOnlyMemory<byte>.Empty, Encoding.UTF8.GetString(text.Span[length..]).TrimEnd('\n'))
                : new CommandResult(0, text, "");
        }

        try
        {
            var result = JsonSerializer.Deserialize(json.Span, Strict.Default.Parts) ?? throw new FormatException("the result is null");
            return new CommandResult(result.Code, text[^result.OutputBytes..], result.Status);
        }
        catch (Exception error) when (error is JsonException or ArgumentOutOfRangeException)
        {
            throw new FormatException("the result is malformed", error);
        }
    }

    private static string ErrorLine(int code) => $"ERROR: ({Math.Abs(code)}) {Errno.Text(code)}";

    private static bool TryReadErrorLine(ReadOnlySpan<byte> text, out int errno, out int length)
    {
        errno = 0;
        length = 0;
        var line = text[..Math.Min(text.Length, 200)];
        var end = line.IndexOf((byte)'\n');
        if (end < 0 || !line.StartsWith("ERROR: ("u8)
            || !System.Buffers.Text.Utf8Parser.TryParse(line["ERROR: ("u8.Length..], out errno, out var digits)
            || errno <= 0 || line["ERROR: ("u8.Length + digits] != (byte)')')
        {
            return false;
        }

        length = end + 1;
        return true;
    }

    internal sealed record Parts(
        [property: JsonPropertyName("code")] int Code,
        [property: JsonPropertyName("status")] string Status,
        [property: JsonPropertyName("output_bytes")] int OutputBytes);

    /// <summary>Source-generated, because NativeAOT cannot generate serializers at run time.</summary>
    [JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(Parts))]
    private sealed partial class Strict : JsonSerializerContext;
}
