using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Data.Tables;

namespace MgrPlatform.Modules.Data.Findings;

/// <summary>Turns a command's findings into its output and return code.</summary>
internal static class FindingsReply
{
    /// <param name="result">What the module has returned with the findings. Its output, if any, is for the structured formats.</param>
    /// <param name="address">Makes a finding's commands work in a shell on this host.</param>
    /// <exception cref="FormatException">The findings are invalid.</exception>
    public static CommandResult Render(
        CommandResult result, JsonElement json, string format, ClientTerminal? terminal, Func<Finding, Finding> address)
    {
        var findings = FindingsReader.Read(json);

        // Programs get a fix as the module wrote it, because they parse it or pass it to send_line.
        if (format == TableFormats.ForConsole || !StructuredOutput.IsStructured(format))
        {
            findings = findings with { Items = [.. findings.Items.Select(address)] };
        }

        if (format == TableFormats.ForConsole)
        {
            // A page shows the verdict. It would retry a command that fails.
            return result with { Output = JsonBytes.Write(writer => new FindingsPage(writer).Write(findings)) };
        }

        // A script that discards the output still logs why it failed.
        if (result.IsSuccess && findings.FindFailure() is { } failure)
        {
            result = result with { Code = -Errno.Canceled, Status = $"{failure} {result.Status}".TrimEnd() };
        }

        if (!StructuredOutput.IsStructured(format))
        {
            return result with { Output = Encoding.UTF8.GetBytes(new FindingsText(terminal).Format(findings)) };
        }

        if (result.Output.IsEmpty)
        {
            return result with { Output = StructuredOutput.Render(writer => new FindingsJson(writer).Write(findings), format) };
        }

        // The module's own output may not mention it.
        return findings.Incomplete.Length == 0 || result.Status.Contains(findings.IncompleteNotice, StringComparison.OrdinalIgnoreCase)
            ? result
            : result with { Status = $"{result.Status} {findings.IncompleteNotice}".TrimStart() };
    }

    /// <summary>The output of <c>-f json</c>, as the body of a route's response.</summary>
    /// <param name="body">The SDK's own JSON for the same object. Clients may read its members, so they keep their values.</param>
    /// <exception cref="FormatException">The findings are invalid.</exception>
    public static byte[] RenderForRoute(JsonElement json, JsonElement body)
    {
        var rendered = JsonElement.Parse(JsonBytes.Write(writer => new FindingsJson(writer).Write(FindingsReader.Read(json))).Span);
        var members = rendered.EnumerateObject().ToDictionary(static member => member.Name, static member => member.Value);
        if (body.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in body.EnumerateObject())
            {
                var isUnset = member.Value.ValueKind == JsonValueKind.Null;
                members[member.Name] = isUnset ? members.GetValueOrDefault(member.Name, member.Value) : member.Value;
            }
        }

        return JsonBytes.Write(writer => writer.WriteMap(members, value => value.WriteTo(writer))).ToArray();
    }
}
