using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace MgrPlatform.Snapshots;

/// <summary>The content of <c>replies.json</c>. It has a format number of its own, because older readers skip the entry.</summary>
/// <param name="Documents">Since format 2.</param>
internal sealed record RepliesEntry(int Format, IReadOnlyList<RecordedReply> Replies, IReadOnlyList<RecordedDocument>? Documents = null)
{
    public const int Version = 2;

    private const int MaxErrno = 4095;

    /// <summary>Escapes only what JSON requires, so that a user can read the entry and search it for a secret.</summary>
    public ReadOnlyMemory<byte> Serialize()
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer, new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        JsonSerializer.Serialize(writer, this, SnapshotJson.Default.RepliesEntry);
        return buffer.WrittenMemory;
    }

    /// <summary>Returns why the replies cannot be replayed, or null if they can.</summary>
    public string? FindProblem()
    {
        var replies = Replies.Index().Where(static pair => !IsValid(pair.Item));
        var documents = (Documents ?? []).Index().Where(static pair => !IsValid(pair.Item));
        return replies.Select(static pair => $"reply {pair.Index + 1} has no valid command or code")
            .Concat(documents.Select(static pair => $"document {pair.Index + 1} has no valid output, code or number of reads"))
            .FirstOrDefault();
    }

    private static bool IsValid(RecordedDocument? document)
    {
        try
        {
            // A document is sent to a module as part of one line.
            return document is { Code: >= -MaxErrno and <= 0, Reads: > 0 }
                && (document.Code < 0
                    || (!document.Output.AsSpan().ContainsAny('\n', '\r')
                        && SnapshotFormat.CountTokens(Encoding.UTF8.GetBytes(document.Output)) > 0));
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static bool IsValid(RecordedReply? reply)
    {
        try
        {
            // A node is decoded when it is first used, which would be during a replay.
            return reply is { Code: >= -MaxErrno }
                && JsonElement.Parse(reply.Command.ToJsonString(), new() { AllowDuplicateProperties = false })
                    .TryGetProperty("prefix", out var prefix)
                && prefix.ValueKind == JsonValueKind.String;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return false;
        }
    }
}
