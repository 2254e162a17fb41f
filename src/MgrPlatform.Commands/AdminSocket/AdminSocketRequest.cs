using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>
/// A parsed request: its command map without mgrp's two extension members, or the error reply for an invalid request.
/// </summary>
/// <param name="WantsResult">Whether the client wants a second frame with the result code and the status.</param>
internal sealed record AdminSocketRequest(JsonObject Command, ReadOnlyMemory<byte> Input, bool WantsResult, CommandResult? Refusal)
{
    // These extension members are a string and a boolean, because Ceph's daemons ignore unknown members but reject nested
    // objects.
    internal const string InputMember = "input_base64";
    internal const string ResultMember = "result_frame";

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    internal static AdminSocketRequest Parse(ReadOnlySpan<byte> text)
    {
        JsonObject? command;
        try
        {
            command = JsonNode.Parse(text, documentOptions: Strict) as JsonObject;
        }
        catch (JsonException)
        {
            command = null;
        }

        if (command is null || IsNull(command, "prefix") || IsNull(command, "format"))
        {
            return Refuse("invalid json");
        }

        if (!IsTextOrMissing(command, "prefix") || !IsTextOrMissing(command, "format"))
        {
            return Refuse("invalid json, missing format and/or prefix");
        }

        var input = ReadOnlyMemory<byte>.Empty;
        if (command.Remove(InputMember, out var base64) && !TryReadInput(base64, out input))
        {
            return Refuse($"the field '{InputMember}' is not a base64 string");
        }

        var wantsResult = command.Remove(ResultMember, out var flag) && flag?.GetValueKind() == JsonValueKind.True;
        return new AdminSocketRequest(command, input, wantsResult, null);
    }

    /// <summary>Parses the legacy request of clients before Ceph 0.48, which is a 4-byte number.</summary>
    internal static AdminSocketRequest FromNumber(ReadOnlySpan<byte> number) => new(
        new JsonObject
        {
            ["prefix"] = BinaryPrimitives.ReadUInt32BigEndian(number) switch
            {
                0 => "0",
                1 => "perfcounters_dump",
                2 => "perfcounters_schema",
                var other => $"number {other}",
            },
        },
        default, false, null);

    internal static AdminSocketRequest Refuse(string reason, int errno = Errno.Invalid) =>
        new([], default, false, CommandResult.Failure(errno, reason));

    private static bool IsNull(JsonObject command, string name) => command.TryGetPropertyValue(name, out var value) && value is null;

    private static bool IsTextOrMissing(JsonObject command, string name) =>
        !command.TryGetPropertyValue(name, out var value) || value?.GetValueKind() == JsonValueKind.String;

    private static bool TryReadInput(JsonNode? node, out ReadOnlyMemory<byte> input)
    {
        input = default;
        if (node?.GetValueKind() != JsonValueKind.String)
        {
            return false;
        }

        var text = node.GetValue<string>();
        var bytes = new byte[(text.Length / 4 * 3) + 3];
        if (!Convert.TryFromBase64String(text, bytes, out var length))
        {
            return false;
        }

        input = bytes.AsMemory(0, length);
        return true;
    }
}
