using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Basics;

namespace MgrPlatform.Modules.Storage;

/// <summary>Reads the file of a <see cref="StoreExport"/>. An import replaces data, so anything doubtful is refused.</summary>
internal static class StoreExportReader
{
    private const string Advice = "create one with 'ceph module export NAME -o FILE'";

    private static readonly string[] Fields =
        ["format", "encoding_check", "module", "store_version", "migrating_from", "stored_json", "values"];

    public static StoreExport Read(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length > StoreExport.MaxBytes)
        {
            throw Invalid($"the file is too large: the limit for an export is {StoreExport.MaxBytes >> 20} MiB");
        }

        using var document = ParseJson(ToUtf8(bytes));
        try
        {
            return ReadRoot(document.RootElement);
        }
        catch (InvalidOperationException)
        {
            // JsonDocument accepts an escape such as \ud800, and fails only when the string is read.
            throw Invalid("the export has a \\u escape that is half of a surrogate pair; write such a value as {\"base64\": \"...\"}");
        }
    }

    private static ReadOnlyMemory<byte> ToUtf8(ReadOnlyMemory<byte> bytes)
    {
        Encoding? wide = bytes.Span switch
        {
            [0xff, 0xfe, 0, 0, ..] => new UTF32Encoding(bigEndian: false, byteOrderMark: false, throwOnInvalidCharacters: true),
            [0xff, 0xfe, ..] or [not 0, 0, not 0, 0, ..] =>
                new UnicodeEncoding(bigEndian: false, byteOrderMark: false, throwOnInvalidBytes: true),
            [0xfe, 0xff, ..] or [0, not 0, 0, not 0, ..] =>
                new UnicodeEncoding(bigEndian: true, byteOrderMark: false, throwOnInvalidBytes: true),
            _ => null,
        };
        try
        {
            bytes = wide is null ? bytes : Encoding.UTF8.GetBytes(wide.GetString(bytes.Span)).AsMemory();
        }
        catch (DecoderFallbackException)
        {
            throw Invalid($"the file is truncated or damaged: it is not valid {wide?.WebName.ToUpperInvariant()}");
        }

        return bytes.Span is [0xef, 0xbb, 0xbf, ..] ? bytes[3..] : bytes;
    }

    private static JsonDocument ParseJson(ReadOnlyMemory<byte> text)
    {
        var content = text.Span.Trim(" \t\r\n"u8);
        if (content is not [(byte)'{', ..])
        {
            throw Invalid(content.IsEmpty
                ? "the export is empty; pass the file with '-i FILE'"
                : $"the file is not an export, because it does not begin with '{{'; {Advice}");
        }

        JsonDocument document;
        try
        {
            document = JsonDocument.Parse(text);
        }
        catch (JsonException error)
        {
            throw Invalid(IsTruncated(text.Span)
                ? $"the export is truncated: it ends in line {error.LineNumber + 1}; copy or export it again"
                : $"the export is not valid JSON at line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}");
        }

        if (!Utf8.IsValid(content))
        {
            document.Dispose();
            throw Invalid("the file is not valid UTF-8; save it as UTF-8, or export it again with '-o FILE'");
        }

        return document;
    }

    /// <summary>Whether more text could make it valid JSON.</summary>
    private static bool IsTruncated(ReadOnlySpan<byte> text)
    {
        Utf8JsonReader reader = new(text, isFinalBlock: false, default);
        try
        {
            return reader.Read() && !reader.TrySkip();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static StoreExport ReadRoot(JsonElement root)
    {
        if (!root.TryGetProperty("format", out _))
        {
            throw Invalid(root.EnumerateObject().Any(static field => field.Name.StartsWith(StoreKey.Root, StringComparison.Ordinal))
                ? $"the file is the output of 'config-key dump', which omits non-ASCII values, and not an export; {Advice}"
                : $"the file is not an export, because it has no 'format'; {Advice}");
        }

        var format = ReadNumber(root, "format");
        if (format > StoreExport.Format)
        {
            throw Invalid($"the export has format {format}, but this release reads only format {StoreExport.Format}; use a newer release");
        }

        CheckFields(root);
        if (Find(root, "encoding_check") is not null && ReadText(root, "encoding_check") != StoreExport.EncodingCheck)
        {
            throw Invalid(
                "a shell or editor has changed the export's non-ASCII characters ('encoding_check' differs); "
                + "export it again with '-o FILE' instead of a redirection");
        }

        var storedJson = Find(root, "stored_json") is null ? null : ReadText(root, "stored_json");
        if (storedJson is not (null or "plain" or "attributes"))
        {
            throw Invalid($"the export's 'stored_json' is '{ModuleText.Printable(storedJson)}', but must be 'plain' or 'attributes'");
        }

        var version = ReadNumber(root, "store_version");
        int? migratingFrom = Find(root, "migrating_from") is null ? null : ReadNumber(root, "migrating_from");
        if (migratingFrom >= version)
        {
            // The next migration would begin at that version, and skip the steps before it.
            throw Invalid($"the export's 'migrating_from' is {migratingFrom}, but must be lower than its 'store_version' {version}");
        }

        return new StoreExport(ReadText(root, "module"), version, migratingFrom, storedJson, ReadValues(root));
    }

    private static void CheckFields(JsonElement root)
    {
        HashSet<string> seen = [];
        foreach (var field in root.EnumerateObject())
        {
            if (!Fields.Contains(field.Name))
            {
                throw Invalid($"the export has the unknown field '{ModuleText.Printable(field.Name)}'");
            }

            if (!seen.Add(field.Name))
            {
                throw Invalid($"the export has the field '{field.Name}' twice");
            }
        }
    }

    private static Dictionary<string, byte[]> ReadValues(JsonElement root)
    {
        if (Find(root, "values") is not { ValueKind: JsonValueKind.Object } members)
        {
            throw Invalid("the export needs 'values', an object with the module's keys");
        }

        Dictionary<string, byte[]> values = [];
        foreach (var member in members.EnumerateObject())
        {
            if (!values.TryAdd(member.Name, ReadValue(member)))
            {
                throw Invalid($"the export has the key '{ModuleText.Printable(member.Name)}' twice");
            }
        }

        return values;
    }

    private static byte[] ReadValue(JsonProperty member)
    {
        var value = member.Value;
        if (value.ValueKind == JsonValueKind.String)
        {
            return Encoding.UTF8.GetBytes(value.GetString()!);
        }

        if (value.ValueKind == JsonValueKind.Object
            && value.GetPropertyCount() == 1
            && Find(value, "base64") is { ValueKind: JsonValueKind.String } encoded
            && encoded.TryGetBytesFromBase64(out var bytes))
        {
            return bytes;
        }

        throw Invalid(
            $"the value of the key '{ModuleText.Printable(member.Name)}' must be a string, or {{\"base64\": \"...\"}} with valid base64");
    }

    private static int ReadNumber(JsonElement root, string name) =>
        Find(root, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt32(out var number) && number >= 1
            ? number
            : throw Invalid($"the export needs '{name}', a whole number of at least 1");

    private static string ReadText(JsonElement root, string name) =>
        Find(root, name) is { ValueKind: JsonValueKind.String } value && value.GetString() is { Length: > 0 } text
            ? text
            : throw Invalid($"the export needs '{name}', a string that is not empty");

    private static JsonElement? Find(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private static CommandException Invalid(string message) => new(Errno.Invalid, message);
}
