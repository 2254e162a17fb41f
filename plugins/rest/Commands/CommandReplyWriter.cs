using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Commands;

/// <summary>Writes the body for a command that has succeeded. It has the output twice: as text, and parsed if it is JSON.</summary>
internal static class CommandReplyWriter
{
    /// <summary>A longer output is sent in pieces as the client reads it, because <c>pg dump</c> can have a gigabyte.</summary>
    private const int MaxWholeLength = 1 << 20;

    private const int PieceLength = 32 * 1024;

    public static Task WriteAsync(HttpContext context, CommandReply reply) => reply.Output.Length > MaxWholeLength
        ? WriteInPiecesAsync(context, reply)
        : Responses.WriteAsync(context, new JsonObject
        {
            ["retval"] = reply.Code, ["output"] = Parse(reply.Output), ["stdout"] = reply.Output, ["stderr"] = reply.Status,
        });

    private static async Task WriteInPiecesAsync(HttpContext context, CommandReply reply)
    {
        var body = context.Response.BodyWriter;
        await using var writer = Responses.Begin(context);
        writer.WriteStartObject();
        writer.WriteNumber("retval", reply.Code);
        writer.WritePropertyName("stdout");
        foreach (var (piece, isLast) in PiecesOf(reply.Output))
        {
            writer.WriteStringValueSegment(piece.Span, isLast);
            await writer.FlushAsync(context.RequestAborted);
            await body.FlushAsync(context.RequestAborted);
        }

        writer.WriteString("stderr", reply.Status);
        writer.WritePropertyName("output");
        await writer.FlushAsync(context.RequestAborted);

        // The writer cannot take a raw value in pieces, so the rest goes directly to the body.
        foreach (var (piece, _) in PiecesOf(IsJson(reply.Output) ? reply.Output : "null"))
        {
            Encoding.UTF8.GetBytes(piece.Span, body);
            await body.FlushAsync(context.RequestAborted);
        }

        body.Write("}"u8);
    }

    /// <summary>No piece ends between the two halves of a surrogate pair.</summary>
    private static IEnumerable<(ReadOnlyMemory<char> Piece, bool IsLast)> PiecesOf(string text)
    {
        for (var start = 0; start < text.Length;)
        {
            var end = Math.Min(text.Length, start + PieceLength);
            end += end < text.Length && char.IsHighSurrogate(text[end - 1]) ? 1 : 0;
            yield return (text.AsMemory(start..end), end == text.Length);
            start = end;
        }
    }

    private static bool StartsLikeJson(string output) => output.AsSpan().TrimStart() is ['{' or '[', ..];

    /// <summary>Validates the text piece by piece, without a second copy of it.</summary>
    private static bool IsJson(string output)
    {
        if (!StartsLikeJson(output))
        {
            return false;
        }

        var unread = new ArrayBufferWriter<byte>();
        var state = default(JsonReaderState);
        var retryAt = 0;
        try
        {
            foreach (var (piece, isLast) in PiecesOf(output))
            {
                Encoding.UTF8.GetBytes(piece.Span, unread);
                if (unread.WrittenCount < retryAt && !isLast)
                {
                    continue; // Scanning a very long string again after each piece would take quadratic time.
                }

                var reader = new Utf8JsonReader(unread.WrittenSpan, isLast, state);
                while (reader.Read())
                {
                    // Reading a token validates it.
                }

                state = reader.CurrentState;
                var rest = unread.WrittenSpan[(int)reader.BytesConsumed..].ToArray();
                unread.ResetWrittenCount();
                unread.Write(rest);
                retryAt = 2 * rest.Length;
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static JsonNode? Parse(string output)
    {
        try
        {
            return StartsLikeJson(output) ? JsonNode.Parse(output) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
