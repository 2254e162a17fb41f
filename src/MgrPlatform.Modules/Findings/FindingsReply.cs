using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Tables;

namespace MgrPlatform.Modules.Findings;

/// <summary>Turns a command's findings into its output and return code.</summary>
internal static class FindingsReply
{
    /// <param name="result">What the module has returned with the findings. Its output, if any, is for the structured formats.</param>
    /// <exception cref="FormatException">The findings are invalid.</exception>
    public static CommandResult Render(CommandResult result, JsonElement json, string format, ClientTerminal? terminal)
    {
        var findings = FindingsReader.Read(json);
        if (format == TableFormats.ForConsole)
        {
            // A page shows the verdict. It would retry a command that fails.
            return result with { Output = JsonBytes.Write(writer => new FindingsPage(writer).Write(findings)) };
        }

        if (!StructuredOutput.IsStructured(format))
        {
            result = result with { Output = Encoding.UTF8.GetBytes(new FindingsText(terminal).Format(findings)) };
        }
        else if (result.Output.IsEmpty)
        {
            result = result with { Output = StructuredOutput.Render(writer => WriteData(writer, findings), format) };
        }

        // A script that discards the output still logs why it failed.
        return result.IsSuccess && findings.FindFailure() is { } failure
            ? result with { Code = -Errno.Canceled, Status = $"{failure} {result.Status}".TrimEnd() }
            : result;
    }

    private static void WriteData(Utf8JsonWriter json, ResultFindings findings)
    {
        json.WriteStartObject();
        json.WriteString("severity", ResultFindings.NameOf(findings.Overall));
        json.WriteString("incomplete", findings.Incomplete.Length > 0 ? findings.Incomplete : null);
        json.WriteStartArray("findings");
        foreach (var item in findings.Items)
        {
            (string Name, string Text)[] members =
            [
                ("severity", ResultFindings.NameOf(item.Severity)), ("title", item.Title), ("subject", item.Subject), ("text", item.Text),
                ("affects", item.Affects), ("advice", item.Advice), ("link", item.Link), ("fix", item.Fix), ("effect", item.Effect),
            ];
            json.WriteStartObject();
            Array.ForEach(members, member => json.WriteString(member.Name, member.Text.Length > 0 ? member.Text : null));
            json.WriteStartArray("evidence");
            Array.ForEach(item.Evidence, json.WriteStringValue);
            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
