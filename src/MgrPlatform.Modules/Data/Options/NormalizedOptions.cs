using System.Text.Json;

namespace MgrPlatform.Modules.Data.Options;

/// <summary>
/// Writes the <c>normalized</c> member of the runner protocol. A module reads its options before the host knows their types, so the
/// host sends the value for every type that the stored text is valid for.
/// </summary>
internal static class NormalizedOptions
{
    private const string Member = "normalized";
    private const int MaxTextLength = 100; // Longer texts are certificates and the like.

    private static readonly string[] Types = ["bool", "int", "uint", "float", "size", "secs", "millisecs", "uuid"];

    /// <summary>Writes <c>{"interval": {"secs": "300", "millisecs": "300000"}}</c> for the stored text <c>5m</c>.</summary>
    public static void Write(Utf8JsonWriter writer, IEnumerable<KeyValuePair<string, string>> stored)
    {
        writer.WriteStartObject(Member);
        foreach (var (name, text) in stored)
        {
            WriteForms(writer, name, text);
        }

        writer.WriteEndObject();
    }

    /// <summary>The same for a single value, without the level of names.</summary>
    public static void Write(Utf8JsonWriter writer, string? text) => WriteForms(writer, Member, text);

    private static void WriteForms(Utf8JsonWriter writer, string name, string? text)
    {
        if (text is null || text.Length > MaxTextLength)
        {
            return;
        }

        var isOpen = false;
        foreach (var type in Types)
        {
            if (OptionText.Read(type, text) is not { } value || value.Text == text)
            {
                continue;
            }

            if (!isOpen)
            {
                writer.WriteStartObject(name);
                isOpen = true;
            }

            writer.WriteString(type, value.Text);
        }

        if (isOpen)
        {
            writer.WriteEndObject();
        }
    }
}
