using System.Text.Json;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace MgrPlatform.Commands;

/// <summary>Converts a JSON reply to YAML that any YAML parser reads back as the same values.</summary>
public static class YamlReply
{
    public static string Render(JsonElement reply)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var emitter = new Emitter(
            text, new EmitterSettings(bestIndent: 2, bestWidth: int.MaxValue, isCanonical: false, maxSimpleKeyLength: 1024));
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart());
        Emit(emitter, reply);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return text.ToString();
    }

    private static void Emit(Emitter emitter, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                emitter.Emit(new MappingStart(AnchorName.Empty, TagName.Empty, isImplicit: true, MappingStyle.Block));
                foreach (var member in value.EnumerateObject())
                {
                    emitter.Emit(Text(member.Name));
                    Emit(emitter, member.Value);
                }

                emitter.Emit(new MappingEnd());
                break;
            case JsonValueKind.Array:
                emitter.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, isImplicit: true, SequenceStyle.Block));
                foreach (var item in value.EnumerateArray())
                {
                    Emit(emitter, item);
                }

                emitter.Emit(new SequenceEnd());
                break;
            case JsonValueKind.String:
                emitter.Emit(Text(value.GetString() ?? ""));
                break;
            default:
                emitter.Emit(new Scalar(value.GetRawText())); // Numbers, true, false and null are written the same way in YAML.
                break;
        }
    }

    private static Scalar Text(string text) =>
        new(AnchorName.Empty, TagName.Empty, text, StyleOf(text), isPlainImplicit: true, isQuotedImplicit: true);

    private static ScalarStyle StyleOf(string text)
    {
        if (text.Contains('\n', StringComparison.Ordinal) && !text.Contains('\r', StringComparison.Ordinal))
        {
            return ScalarStyle.Literal;
        }

        // YAML allows a tab in unquoted text, but PyYAML does not.
        if (IsReadAsText(text) && !text.Contains('\t', StringComparison.Ordinal))
        {
            return ScalarStyle.Any;
        }

        return ScalarStyle.DoubleQuoted;
    }

    /// <summary>
    /// Whether YAML parses the unquoted text as a string, and not as a number, a date, null or one of YAML 1.1's many booleans.
    /// </summary>
    private static bool IsReadAsText(string text) =>
        text.Length > 0
        && (char.IsAsciiLetter(text[0]) || text[0] is '/' or '_')
        && text.ToUpperInvariant() is not ("TRUE" or "FALSE" or "YES" or "NO" or "ON" or "OFF" or "Y" or "N" or "NULL");
}
