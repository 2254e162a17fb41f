using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace MgrPlatform.Configuration;

/// <summary>Reads and writes <c>config_options</c>, the document in which Ceph declares its options to modules.</summary>
internal static class OptionDocument
{
    // The columns of pacific-help.tsv.
    private const int ClientDefault = 1;
    private const int Flags = 2;
    private const int Services = 3;
    private const int Tags = 4;
    private const int SeeAlso = 5;
    private const int Summary = 6;
    private const int Details = 7;

    private static readonly OptionTableFile Help = new("pacific-help.tsv");

    private static Dictionary<string, string> Summaries =>
        field ??= Help.Rows().ToDictionary(static row => row[0], static row => OptionTableFile.Cell(row, Summary));

    /// <summary>Empty for an option that 16.2 does not have.</summary>
    public static string FindSummary(string name) => Summaries.GetValueOrDefault(name, "");

    public static List<ConfigOption> Read(ReadOnlyMemory<byte> json)
    {
        using var document = JsonDocument.Parse(json);
        return [.. document.RootElement.GetProperty("options").EnumerateArray().Select(ReadOption)];
    }

    public static byte[] Write(IEnumerable<ConfigOption> options)
    {
        var help = Help.Rows().ToDictionary(static row => row[0]);
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            json.WriteStartArray("options");
            foreach (var option in options.OrderBy(static option => option.Name, StringComparer.Ordinal))
            {
                WriteOption(json, option, help.GetValueOrDefault(option.Name, []));
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static ConfigOption ReadOption(JsonElement option)
    {
        var name = option.GetProperty("name").GetString()!;
        var byDefault = Text(option.GetProperty("daemon_default")) is { Length: > 0 } own ? own : Text(option.GetProperty("default"));
        var isDebugLevel = name.StartsWith("debug_", StringComparison.Ordinal) && byDefault.Contains('/', StringComparison.Ordinal);
        string[] choices = option.TryGetProperty("enum_values", out var values) ? [.. values.EnumerateArray().Select(Text)] : [];
        return new ConfigOption(
            name,
            isDebugLevel ? ConfigOption.DebugType : option.GetProperty("type").GetString()!,
            option.GetProperty("level").GetString()!,
            option.GetProperty("can_update_at_runtime").GetBoolean(),
            byDefault,
            choices,
            Bound(option.GetProperty("min")),
            Bound(option.GetProperty("max")));
    }

    private static string Text(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

    private static decimal? Bound(JsonElement bound) =>
        decimal.TryParse(Text(bound), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static void WriteOption(Utf8JsonWriter json, ConfigOption option, string[] help)
    {
        var type = option.Type == ConfigOption.DebugType ? "str" : option.Type;
        var clientDefault = OptionTableFile.Cell(help, ClientDefault) is ['=', .. var text] ? text : null;
        json.WriteStartObject();
        json.WriteString("name", option.Name);
        json.WriteString("type", type);
        json.WriteString("level", option.Level);
        json.WriteString("desc", OptionTableFile.Cell(help, Summary));
        json.WriteString("long_desc", OptionTableFile.Cell(help, Details));
        WriteValue(json, "default", type, clientDefault ?? option.Default);
        WriteValue(json, "daemon_default", type, clientDefault is null ? "" : option.Default);
        WriteList(json, "tags", List(help, Tags));
        WriteList(json, "services", List(help, Services));
        WriteList(json, "see_also", List(help, SeeAlso));
        if (type == "str")
        {
            WriteList(json, "enum_values", option.Choices);
        }

        WriteValue(json, "min", type, option.Minimum?.ToString(CultureInfo.InvariantCulture) ?? "");
        WriteValue(json, "max", type, option.Maximum?.ToString(CultureInfo.InvariantCulture) ?? "");
        json.WriteBoolean("can_update_at_runtime", option.CanUpdate);
        WriteList(json, "flags", List(help, Flags));
        json.WriteEndObject();
    }

    private static string[] List(string[] help, int column) =>
        OptionTableFile.Cell(help, column).Split('|', StringSplitOptions.RemoveEmptyEntries);

    private static void WriteValue(Utf8JsonWriter json, string name, string type, string text)
    {
        json.WritePropertyName(name);
        ConfigJson.AsInCommands(type, text).WriteTo(json);
    }

    private static void WriteList(Utf8JsonWriter json, string name, IEnumerable<string> items)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStringValue(item);
        }

        json.WriteEndArray();
    }
}
