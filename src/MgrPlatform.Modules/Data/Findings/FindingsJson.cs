using System.Text.Json;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Data.Tables;

namespace MgrPlatform.Modules.Data.Findings;

/// <summary>Writes findings for the structured formats and for routes. An omitted text is null.</summary>
internal sealed class FindingsJson(Utf8JsonWriter json)
{
    public void Write(ResultFindings findings)
    {
        json.WriteStartObject();
        Write("severity", findings.Overall);
        Write("incomplete", findings.Incomplete);
        json.WriteObjects("findings", findings.Items, item => item.WriteMembers(this));
        Write("headline", findings.Headline);
        Write("context", findings.Context);
        json.WriteObjects("sections", findings.Sections, section => section.WriteMembers(this));
        Write("summary", findings.Summary);
        json.WriteEndObject();
    }

    public void Write(string name, string text) => json.WriteString(name, text.Length > 0 ? text : null);

    public void Write(string name, Severity severity) => json.WriteString(name, ResultFindings.NameOf(severity));

    public void Write(string name, string[] lines)
    {
        json.WritePropertyName(name);
        json.WriteList(lines, json.WriteStringValue);
    }

    public void Write(string name, IReadOnlyDictionary<string, string> pairs)
    {
        json.WritePropertyName(name);
        json.WriteMap(pairs, json.WriteStringValue);
    }

    public void Write(string name, ResultTable? table)
    {
        if (table is null)
        {
            json.WriteNull(name);
            return;
        }

        json.WritePropertyName(name);
        TableFormats.WriteObjects(json, table);
    }
}
