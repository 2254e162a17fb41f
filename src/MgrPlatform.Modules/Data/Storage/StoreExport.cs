using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Storage;

/// <summary>A module's whole store, as <c>module export</c> prints it and <c>module import</c> reads it.</summary>
/// <param name="Module">The module that the data was exported from.</param>
/// <param name="StoreVersion">The version of the data.</param>
/// <param name="MigratingFrom">Set if the data was exported during an unfinished migration.</param>
/// <param name="StoredJson">The JSON form of a .NET module's values: <c>plain</c> or <c>attributes</c>. Null if none is recorded.</param>
/// <param name="Values">The keys have no <c>mgr/NAME/</c> prefix.</param>
public sealed record StoreExport(
    string Module, int StoreVersion, int? MigratingFrom, string? StoredJson, IReadOnlyDictionary<string, byte[]> Values)
{
    /// <summary>The size of the largest file.</summary>
    public const int MaxBytes = 256 << 20;

    internal const int Format = 1;

    /// <summary>A shell or editor that converts the file with the wrong code page changes this text along with the values.</summary>
    internal const string EncodingCheck = "\u00fc\u20ac\u0416";

    private const int ChunkBytes = 64 * 1024;

    private static readonly JsonWriterOptions Readable = new()
    {
        Indented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <param name="bytes">The file, which may be compressed with gzip. The result reads from it, so it must not change.</param>
    /// <exception cref="CommandException">The bytes are not a complete export that this release can read.</exception>
    public static StoreExport Parse(ReadOnlyMemory<byte> bytes) => StoreExportReader.Read(bytes);

    /// <summary>Equal stores give equal files.</summary>
    /// <exception cref="CommandException">The file would be larger than <see cref="MaxBytes"/>, so nothing could import it.</exception>
    public byte[] ToBytes()
    {
        var file = new byte[CountFileBytes()];
        var rest = file.AsMemory();
        foreach (var chunk in ToChunks())
        {
            chunk.CopyTo(rest);
            rest = rest[chunk.Length..];
        }

        return file;
    }

    /// <exception cref="CommandException">The file would be larger than <see cref="MaxBytes"/>, so nothing could import it.</exception>
    internal int CountFileBytes()
    {
        long size = 0;
        foreach (var chunk in ToChunks())
        {
            size += chunk.Length;
            RequireRoom(size);
        }

        return (int)size;
    }

    /// <summary>The file in parts. Each part overwrites the previous one.</summary>
    internal IEnumerable<ReadOnlyMemory<byte>> ToChunks()
    {
        ArrayBufferWriter<byte> buffer = new();
        using Utf8JsonWriter json = new(buffer, Readable);
        json.WriteStartObject();
        WriteHeader(json);
        json.WriteStartObject("values");
        foreach (var key in Values.Keys.Order(StringComparer.Ordinal))
        {
            WriteValue(json, key, Values[key]);
            json.Flush();
            if (buffer.WrittenCount >= ChunkBytes)
            {
                yield return buffer.WrittenMemory;
                buffer.ResetWrittenCount();
            }
        }

        json.WriteEndObject();
        json.WriteEndObject();
        json.Flush();
        buffer.Write("\n"u8);
        yield return buffer.WrittenMemory;
    }

    private static void WriteValue(Utf8JsonWriter json, string key, byte[] value)
    {
        if (Utf8.IsValid(value))
        {
            json.WriteString(key, value.AsSpan());
            return;
        }

        json.WriteStartObject(key);
        json.WriteBase64String("base64", value);
        json.WriteEndObject();
    }

    private void WriteHeader(Utf8JsonWriter json)
    {
        json.WriteNumber("format", Format);
        json.WriteString("encoding_check", EncodingCheck);
        json.WriteString("module", Module);
        json.WriteNumber("store_version", StoreVersion);
        if (MigratingFrom is { } from)
        {
            json.WriteNumber("migrating_from", from);
        }

        if (StoredJson is not null)
        {
            json.WriteString("stored_json", StoredJson);
        }
    }

    private void RequireRoom(long size)
    {
        if (size > MaxBytes)
        {
            throw new CommandException(Errno.Invalid, $"the export of module '{Module}' would exceed the limit of {MaxBytes >> 20} MiB");
        }
    }
}
