using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Storage;

/// <summary>Reads the file of a <see cref="StoreExport"/>. An import replaces data, so anything doubtful is refused.</summary>
/// <remarks>It does not use <see cref="JsonDocument"/>, which takes a buffer of up to twice the file's size and never frees it.</remarks>
internal static class StoreExportReader
{
    private const string Advice = "create one with 'ceph module export NAME -o FILE'";
    private const string NotUtf8 = "the file is not valid UTF-8; save it as UTF-8, or export it again with '-o FILE'";

    private static readonly string[] Fields =
        ["format", "encoding_check", "module", "store_version", "migrating_from", "stored_json", "values"];

    public static StoreExport Read(ReadOnlyMemory<byte> bytes)
    {
        RequireSize(bytes.Length);
        var text = ToUtf8(bytes.Span is [0x1f, 0x8b, ..] ? Decompress(bytes) : bytes);
        CheckSyntax(text.Span);
        try
        {
            return ReadRoot(MembersOf(text));
        }
        catch (InvalidOperationException)
        {
            // The syntax check accepts an escape such as \ud800, and fails only when the string is read.
            throw Invalid("the export has a \\u escape that is half of a surrogate pair; write such a value as {\"base64\": \"...\"}");
        }
    }

    private static void RequireSize(long size)
    {
        if (size > StoreExport.MaxBytes)
        {
            throw Invalid($"the file is too large: the limit for an export is {StoreExport.MaxBytes >> 20} MiB");
        }
    }

    /// <summary>The first pass finds the size, because a buffer that grows needs up to three times the memory.</summary>
    public static byte[] Decompress(ReadOnlyMemory<byte> packed)
    {
        try
        {
            long size = 0;
            var scratch = new byte[64 * 1024];
            using var counted = Open();
            while (counted.Read(scratch) is > 0 and var count)
            {
                size += count;
                RequireSize(size);
            }

            var file = new byte[size];
            using var content = Open();
            content.ReadExactly(file);
            return file;
        }
        catch (InvalidDataException)
        {
            throw Invalid("the file is compressed with gzip, but is damaged; copy or export it again");
        }

        GZipStream Open() => new(StreamOf(packed), CompressionMode.Decompress);
    }

    private static MemoryStream StreamOf(ReadOnlyMemory<byte> bytes)
    {
        var array = MemoryMarshal.TryGetArray(bytes, out var segment) ? segment : bytes.ToArray();
        return new MemoryStream(array.Array!, array.Offset, array.Count);
    }

    /// <summary>The reader only finds the encoding. Reading with it would copy a large file, and replace invalid UTF-16.</summary>
    private static ReadOnlyMemory<byte> ToUtf8(ReadOnlyMemory<byte> bytes)
    {
        using var reader = new StreamReader(StreamOf(bytes), new UTF8Encoding(false));
        reader.Peek();
        var encoding = reader.CurrentEncoding;
        var text = bytes[encoding.Preamble.Length..];
        var strict = Encoding.GetEncoding(encoding.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        try
        {
            return strict is UTF8Encoding ? text : Encoding.UTF8.GetBytes(strict.GetString(text.Span));
        }
        catch (DecoderFallbackException)
        {
            throw Invalid($"the file is truncated or damaged: it is not valid {strict.WebName.ToUpperInvariant()}");
        }
    }

    private static void CheckSyntax(ReadOnlySpan<byte> text)
    {
        var content = text.Trim(" \t\r\n"u8);
        if (content.Contains((byte)0))
        {
            throw Invalid(NotUtf8);
        }

        if (content is not [(byte)'{', ..])
        {
            throw Invalid(content.IsEmpty
                ? "the export is empty; pass the file with '-i FILE'"
                : $"the file is not an export, because it does not begin with '{{'; {Advice}");
        }

        try
        {
            Utf8JsonReader reader = new(text);
            while (reader.Read())
            {
                reader.Skip();
            }
        }
        catch (JsonException error)
        {
            throw Invalid(IsTruncated(text)
                ? $"the export is truncated: it ends in line {error.LineNumber + 1}; copy or export it again"
                : $"the export is not valid JSON at line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}");
        }

        if (!Utf8.IsValid(content))
        {
            throw Invalid(NotUtf8);
        }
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

    private static StoreExport ReadRoot(List<Member> root)
    {
        if (!root.Exists(static field => field.Name == "format"))
        {
            throw Invalid(root.Exists(static field => field.Name.StartsWith(StoreKey.Root, StringComparison.Ordinal))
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

    private static void CheckFields(List<Member> root)
    {
        HashSet<string> seen = [];
        foreach (var field in root)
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

    private static EncodedValues<ReadOnlyMemory<byte>> ReadValues(List<Member> root)
    {
        if (Find(root, "values") is not { Json.Span: [(byte)'{', ..] } members)
        {
            throw Invalid("the export needs 'values', an object with the module's keys");
        }

        Dictionary<string, ReadOnlyMemory<byte>> values = [];
        foreach (var (key, json) in MembersOf(members.Json))
        {
            _ = ReadValue(key, json); // A bad value must be found before the import begins.
            if (!values.TryAdd(key, json))
            {
                throw Invalid($"the export has the key '{ModuleText.Printable(key)}' twice");
            }
        }

        return new EncodedValues<ReadOnlyMemory<byte>>(values, ReadValue);
    }

    private static byte[] ReadValue(string key, ReadOnlyMemory<byte> json)
    {
        var reader = Open(json);
        if (reader.TokenType == JsonTokenType.String)
        {
            var text = new byte[reader.ValueSpan.Length];
            Array.Resize(ref text, reader.CopyString(text));
            return text;
        }

        if (reader.TokenType == JsonTokenType.StartObject
            && MembersOf(json) is [("base64", var encoded)]
            && Open(encoded) is { TokenType: JsonTokenType.String } base64
            && base64.TryGetBytesFromBase64(out var bytes))
        {
            return bytes;
        }

        throw Invalid($"the value of the key '{ModuleText.Printable(key)}' must be a string, or {{\"base64\": \"...\"}} with valid base64");
    }

    private static int ReadNumber(List<Member> root, string name) =>
        Find(root, name) is { } field && Open(field.Json) is { TokenType: JsonTokenType.Number } value
            && value.TryGetInt32(out var number) && number >= 1
            ? number
            : throw Invalid($"the export needs '{name}', a whole number of at least 1");

    private static string ReadText(List<Member> root, string name) =>
        Find(root, name) is { } field && Open(field.Json) is { TokenType: JsonTokenType.String } value
            && value.GetString() is { Length: > 0 } text
            ? text
            : throw Invalid($"the export needs '{name}', a string that is not empty");

    private static Member? Find(List<Member> root, string name) =>
        root.FindLast(field => field.Name == name) is { } found && !found.Json.Span.SequenceEqual("null"u8) ? found : null;

    /// <param name="json">A JSON object whose syntax is valid.</param>
    private static List<Member> MembersOf(ReadOnlyMemory<byte> json)
    {
        List<Member> members = [];
        var reader = Open(json);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            reader.Read();
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            members.Add(new Member(name, json[start..(int)reader.BytesConsumed]));
        }

        return members;
    }

    private static Utf8JsonReader Open(ReadOnlyMemory<byte> json)
    {
        Utf8JsonReader reader = new(json.Span);
        reader.Read();
        return reader;
    }

    private static CommandException Invalid(string message) => new(Errno.Invalid, message);

    /// <param name="Json">The part of the file that holds its value.</param>
    private sealed record Member(string Name, ReadOnlyMemory<byte> Json);
}
