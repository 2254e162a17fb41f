using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Reads format 1 of a sidecar's store, which has one JSON file per key, named after the key's SHA-256.</summary>
internal static class EntryFiles
{
    private const string Extension = ".entry";
    private const int MaxFileBytes = 16 * LocalStore.MaxValueBytes;

    public static string[] List(string directory) => Directory.GetFiles(directory, "*" + Extension);

    /// <exception cref="IOException">The file is damaged or has the wrong name.</exception>
    public static StoreChange Read(string file) => ReadJson(file, json => ReadEntry(file, json), ExplainDamage);

    /// <param name="explain">Gives the error message for a damaged file.</param>
    public static T ReadJson<T>(string file, Func<JsonElement, T> decode, Func<string, string> explain)
    {
        try
        {
            return new FileInfo(file).Length <= MaxFileBytes
                ? decode(JsonElement.Parse(File.ReadAllBytes(file)))
                : throw new FormatException("the file is too large");
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            // Skipping it could drop a module's observe mode or the requirement for signatures.
            throw new IOException(explain(file), error);
        }
    }

    private static string FileNameOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key))) + Extension;

    private static StoreChange ReadEntry(string file, JsonElement json)
    {
        // Writes never replaced a copy under another name, so it could bring an old value back.
        var key = json.GetProperty("key").ToString();
        return Path.GetFileName(file) == FileNameOf(key)
            ? new(key, json.GetProperty("value").GetBytesFromBase64())
            : throw new IOException($"{file} has the key '{key}', which belongs in {FileNameOf(key)}; rename or remove the file");
    }

    /// <summary>The key of a damaged entry. It comes first in the file, so it often survives.</summary>
    private static string? FindKey(string file)
    {
        using var stream = File.OpenRead(file);
        var start = new byte[LocalStore.MaxValueBytes];
        var length = stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        var reader = new Utf8JsonReader(start.AsSpan(0, length), isFinalBlock: false, default);
        try
        {
            var key = reader.Read() && reader.Read() && reader.Read() ? reader.GetString() : null;
            return key is not null && FileNameOf(key) == Path.GetFileName(file) ? key : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string ExplainDamage(string file)
    {
        var content = FindKey(file) is { } key ? $"It stores the key '{key}'" : "Its key is unreadable";
        return $"{file} is damaged. {content}. Restore it from a backup, or delete it to start without its value. "
            + "A lost value can be a module's observe mode or a trust setting, so start without --act and check those first";
    }
}
