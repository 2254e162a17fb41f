using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Findings;
using MgrPlatform.Modules.Data.Tables;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>The parameters and the result of the runner protocol's <c>command</c>.</summary>
internal static class CommandMessages
{
    public static void Write(Utf8JsonWriter writer, CommandRequest request, long session)
    {
        var command = request.Command;
        if (request.Format == TableFormats.ForConsole)
        {
            command = command.DeepClone().AsObject();
            command["format"] = "json";
        }

        if (ClientTerminal.Of(command) is not null)
        {
            command = command.DeepClone().AsObject();
            ClientTerminal.RemoveFrom(command);
        }

        writer.WritePropertyName("cmd");
        command.WriteTo(writer);
        if (!Utf8.IsValid(request.Input.Span))
        {
            writer.WriteString("inbuf", "");
        }

        LongText.Write(writer, "inbuf", request.Input.Span);
        writer.WriteNumber("session", session);
        writer.WriteString("caller", request.Caller.ApiIdentity ?? request.Caller.Name);
        OuterTransactions.Write(writer, request.OuterTransactions);
    }

    /// <returns>Null when the response does not have the members of a result.</returns>
    /// <exception cref="FormatException">Its table or its findings are invalid.</exception>
    public static CommandResult? Read(
        JsonElement response, string format, bool isCephPlugin, ClientTerminal? terminal = null, ModuleAgent? author = null)
    {
        if (response.ValueKind != JsonValueKind.Object
            || !response.TryGetProperty("retval", out var value) || value.ValueKind != JsonValueKind.Number
            || !value.TryGetInt32(out var code) || code == int.MinValue // Clients negate it.
            || !response.TryGetProperty("stderr", out var status) || status.ValueKind != JsonValueKind.String
            || !TryReadOutput(response, out var output))
        {
            return null;
        }

        // Clients take a positive value for success, so a forgotten minus sign would turn an error into the exit code 0.
        code = isCephPlugin ? code : -Math.Abs(code);

        if (response.TryGetProperty("findings", out var findings) && findings.ValueKind != JsonValueKind.Null)
        {
            return FindingsReply.Render(new CommandResult(code, output, status.GetString()!), findings, format, terminal, AddressFinding);
        }

        if (TableReply.Find(response) is { } tables)
        {
            var isCopied = author is not null && format == TableFormats.ForConsole;
            output = (isCopied ? tables.WithTexts("fix", author!.AddressLine) : tables).Render(format);
        }
        else if (isCephPlugin)
        {
            output = CephOutput.Normalize(output);
        }

        return new CommandResult(code, output, status.GetString()!);

        Finding AddressFinding(Finding item) =>
            author is null ? item : item with { Fix = author.AddressLine(item.Fix), Advice = author.AdaptHints(item.Advice) };
    }

    /// <summary>What went wrong if the module's code has failed. Null for a success and for a deliberate error.</summary>
    public static string? FindFailure(JsonElement response) =>
        response.TryGetProperty("failure", out var failure) && failure.ValueKind == JsonValueKind.String ? failure.GetString() : null;

    private static bool TryReadOutput(JsonElement response, out ReadOnlyMemory<byte> output)
    {
        output = default;
        if (response.TryGetProperty("stdout_base64", out var encoded) && encoded.ValueKind == JsonValueKind.String)
        {
            var valid = encoded.TryGetBytesFromBase64(out var bytes);
            output = bytes;
            return valid;
        }

        if (!response.TryGetProperty("stdout", out var text) || text.ValueKind != JsonValueKind.String)
        {
            return false;
        }

        output = LongText.Read(text);
        return true;
    }
}
