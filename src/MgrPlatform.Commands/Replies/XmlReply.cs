using System.Text;
using System.Text.Json;
using System.Xml;

namespace MgrPlatform.Commands;

/// <summary>
/// Converts a JSON reply for <c>-f xml</c>. XML needs names for the root and for list items. An item is named after its list
/// without the final "s", unless <c>Tables/xml-names.tsv</c> gives the name that Ceph 16.2.15 uses.
/// </summary>
public static class XmlReply
{
    private static readonly Lazy<Dictionary<string, string[]>> Rows = new(Read);

    /// <returns>The XML, or the unchanged JSON if the command asks for another format.</returns>
    public static ReadOnlyMemory<byte> IfAsked(CommandArguments command, ReadOnlyMemory<byte> json)
    {
        var format = command.Find("format");
        if (format is not ("xml" or "xml-pretty"))
        {
            return json;
        }

        var row = Rows.Value.GetValueOrDefault(command.Prefix) ?? ["", command.Prefix.Replace(' ', '_'), "-"];
        var items = row[2].Split(' ').Select(static pair => pair.Split('=')).ToDictionary(static pair => pair[0], static pair => pair[^1]);
        using var document = Parse(json);
        using var output = new MemoryStream();
        using var xml = XmlWriter.Create(output, new XmlWriterSettings
        {
            OmitXmlDeclaration = true, Encoding = new UTF8Encoding(false), Indent = format == "xml-pretty", IndentChars = " ",
            CheckCharacters = false,
        });

        // A command that normally returns a list has returned a single item, so the root gets the item's name.
        var isOne = document.RootElement.ValueKind == JsonValueKind.Object && items.ContainsKey(row[1]);
        Write(isOne ? items[row[1]] : row[1], document.RootElement);
        xml.Flush();
        return output.ToArray();

        void Write(string name, JsonElement value)
        {
            xml.WriteStartElement(XmlConvert.EncodeLocalName(name.Length > 0 ? name : "_"));
            switch (value.ValueKind)
            {
                case JsonValueKind.Object:
                    value.EnumerateObject().ToList().ForEach(member => Write(member.Name, member.Value));
                    break;
                case JsonValueKind.Array:
                    var each = items.GetValueOrDefault(name) ?? (name is [.. var one, 's'] ? one : "item");
                    value.EnumerateArray().ToList().ForEach(item => Write(each, item));
                    break;
                default:
                    xml.WriteString(value.ValueKind == JsonValueKind.String ? value.GetString() : value.GetRawText());
                    break;
            }

            xml.WriteFullEndElement();
        }
    }

    private static JsonDocument Parse(ReadOnlyMemory<byte> json)
    {
        try
        {
            return JsonDocument.Parse(json);
        }
        catch (JsonException)
        {
            throw new CommandException(Errno.Invalid, "this command's output cannot be converted to XML; use JSON");
        }
    }

    private static Dictionary<string, string[]> Read()
    {
        using var table = new StreamReader(typeof(XmlReply).Assembly.GetManifestResourceStream("xml-names.tsv")!);
        return table.ReadToEnd().TrimEnd().Split('\n').Select(static line => line.Split('\t')).ToDictionary(static row => row[0]);
    }
}
