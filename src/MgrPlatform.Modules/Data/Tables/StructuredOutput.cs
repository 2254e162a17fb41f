using System.Text;
using System.Text.Json;
using System.Xml;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>Rows or tables as JSON, YAML or XML. The YAML is what <c>mgrp ceph</c> makes of the JSON, so both CLIs agree.</summary>
internal static class StructuredOutput
{
    public static bool IsStructured(string format) => format is "json" or "json-pretty" or "yaml" or "xml" or "xml-pretty";

    public static ReadOnlyMemory<byte> Render(Action<Utf8JsonWriter> writeRows, string format)
    {
        var json = JsonBytes.Write(writeRows, isPretty: format == "json-pretty", endsLine: true);
        if (format is not ("yaml" or "xml" or "xml-pretty"))
        {
            return json;
        }

        using var rows = JsonDocument.Parse(json);
        return Encoding.UTF8.GetBytes(format == "yaml" ? YamlReply.Render(rows.RootElement) : Xml(rows.RootElement, format != "xml"));
    }

    private static string Xml(JsonElement rows, bool isPretty)
    {
        var text = new StringBuilder();
        var settings = new XmlWriterSettings { OmitXmlDeclaration = true, Indent = isPretty, IndentChars = "    ", NewLineChars = "\n" };
        using (var xml = XmlWriter.Create(text, settings))
        {
            WriteElement(xml, "rows", rows, "row");
        }

        return text.Append('\n').ToString();
    }

    private static void WriteElement(XmlWriter xml, string name, JsonElement value, string itemName = "item")
    {
        xml.WriteStartElement(XmlConvert.EncodeLocalName(name.Length > 0 ? name : "_"));
        switch (value.ValueKind)
        {
            case JsonValueKind.Array:
                foreach (var item in value.EnumerateArray())
                {
                    WriteElement(xml, itemName, item);
                }

                break;
            case JsonValueKind.Object:
                foreach (var member in value.EnumerateObject())
                {
                    WriteElement(xml, member.Name, member.Value);
                }

                break;
            case JsonValueKind.String:
                // XML 1.0 has no way to write control characters, nor these two.
                xml.WriteString(ControlCharacters.ReplaceKeepingLines(value.GetString()!).Replace('\uFFFE', '?').Replace('\uFFFF', '?'));
                break;
            case JsonValueKind.Null:
                break;
            default:
                xml.WriteString(value.GetRawText());
                break;
        }

        xml.WriteEndElement();
    }
}
