using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// A sidecar's keys. Format 1 is a directory with <c>format.json</c> and one JSON file per key, named after the key's SHA-256. A file is
/// replaced by a rename, so a crash leaves its old or its new value. One thread writes at a time, and any may read.
/// </summary>
internal sealed class LocalStore
{
    private const int Format = 1;
    private const int MaxValueBytes = 64 * 1024; // As in the monitors, so that a module that works here also works in the manager.
    private const int MaxKeys = 100_000;
    private const string FormatFile = "format.json";
    private const string Extension = ".entry";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string? _directory;
    private volatile ImmutableDictionary<string, byte[]> _values = [];

    /// <param name="directory">Null keeps the keys only in memory.</param>
    /// <exception cref="IOException">The store is damaged, is newer, belongs to another cluster, or is open to other users.</exception>
    public LocalStore(string? directory, Guid fsid)
    {
        _directory = directory;
        if (directory is null)
        {
            return;
        }

        Directory.CreateDirectory(directory, OwnerOnly | UnixFileMode.UserExecute);
        RefuseOtherWriters(directory);
        var header = Path.Combine(directory, FormatFile);
        var entries = Directory.GetFiles(directory, "*" + Extension);
        foreach (var file in entries.Append(header))
        {
            RefuseOtherWriters(file);
        }

        if (!File.Exists(header))
        {
            Replace(header, new JsonObject { ["format"] = Format, ["fsid"] = fsid });
            FileSync.Flush(directory);
            FileSync.Flush(Path.GetDirectoryName(directory)!);
        }

        var format = Read(header, static json => json.GetProperty("format").GetInt32());
        if (format != Format)
        {
            throw new IOException($"{directory} has format {format}, but this mgrp reads format {Format}; upgrade mgrp");
        }

        var owner = Read(header, static json => json.GetProperty("fsid").GetGuid());
        if (owner != fsid)
        {
            throw new IOException($"{directory} belongs to cluster {owner}, not to {fsid}; use another --dir");
        }

        _values = _values.SetItems(entries.Select(static file => Read(file, json => ReadEntry(file, json))));
    }

    public byte[]? Find(string key) => _values.GetValueOrDefault(key);

    /// <summary>The entries whose keys begin with a prefix, without that prefix.</summary>
    public IEnumerable<KeyValuePair<string, byte[]>> Below(string prefix) => _values
        .Where(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal))
        .OrderBy(static entry => entry.Key, StringComparer.Ordinal)
        .Select(entry => KeyValuePair.Create(entry.Key[prefix.Length..], entry.Value));

    /// <summary>Stores or (null) removes a key. The change is on disk when this returns.</summary>
    /// <exception cref="CommandException">A limit is exceeded, or the disk failed.</exception>
    public void Set(string key, byte[]? value)
    {
        if (value?.Length > MaxValueBytes)
        {
            throw new CommandException(Errno.FileTooBig, $"the value has {value.Length} bytes; the limit is {MaxValueBytes}");
        }

        if (value is not null && _values.Count >= MaxKeys && !_values.ContainsKey(key))
        {
            throw new CommandException(Errno.NoSpace, $"the sidecar's store is full, with {MaxKeys} keys; see 'module purge'");
        }

        if (_directory is not null)
        {
            Write(_directory, key, value);
        }

        _values = value is null ? _values.Remove(key) : _values.SetItem(key, value);
    }

    private static void RefuseOtherWriters(string path)
    {
        if (FolderTrust.FindOtherWriter(path) is { } writer)
        {
            throw new IOException(
                $"{writer}, who could have changed the sidecar's modes, packages and API keys; use another --dir, "
                + "or, if you trust the store's content, use 'chown' and 'chmod' so that only the sidecar's user can write it");
        }
    }

    private static string FileNameOf(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key))) + Extension;

    private static void Write(string directory, string key, byte[]? value)
    {
        var file = Path.Combine(directory, FileNameOf(key));
        try
        {
            if (value is null)
            {
                File.Delete(file);
            }
            else
            {
                Replace(file, new JsonObject { ["key"] = key, ["value"] = Convert.ToBase64String(value) });
            }

            FileSync.Flush(directory);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(Errno.InputOutput, $"cannot write to the sidecar's store: {error.Message}");
        }
    }

    private static KeyValuePair<string, byte[]> ReadEntry(string file, JsonElement json)
    {
        // Writes never replace a copy under another name, so it could bring an old value back at every start.
        var key = json.GetProperty("key").ToString();
        return Path.GetFileName(file) == FileNameOf(key)
            ? new(key, json.GetProperty("value").GetBytesFromBase64())
            : throw new IOException($"{file} has the key '{key}', which belongs in {FileNameOf(key)}; rename or remove the file");
    }

    /// <summary>The key of a damaged entry. It comes first in the file, so it often survives.</summary>
    private static string? FindKey(string file)
    {
        using var stream = File.OpenRead(file);
        var start = new byte[MaxValueBytes];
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
        if (Path.GetFileName(file) == FormatFile)
        {
            return $"{file} is damaged; restore it from a backup, or delete it if you are sure that the store belongs to this cluster";
        }

        var content = FindKey(file) is { } key ? $"It stores the key '{key}'" : "Its key is unreadable";
        return $"{file} is damaged. {content}. Restore it from a backup, or delete it to start without its value. "
            + "A lost value can be a module's observe mode or a trust setting, so start without --act and check those first";
    }

    private static T Read<T>(string file, Func<JsonElement, T> decode)
    {
        try
        {
            return new FileInfo(file).Length <= 16 * MaxValueBytes
                ? decode(JsonElement.Parse(File.ReadAllBytes(file)))
                : throw new FormatException("the file is too large");
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            // Skipping it could drop a module's observe mode or the requirement for signatures.
            throw new IOException(ExplainDamage(file), error);
        }
    }

    private static void Replace(string file, JsonObject content)
    {
        var pending = Path.Combine(Path.GetDirectoryName(file)!, "pending");
        File.Delete(pending); // An existing file would keep its owner and mode.
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly };
        using (var stream = new FileStream(pending, options))
        {
            stream.Write(JsonBytes.Write(json => content.WriteTo(json), endsLine: true).Span);
            stream.Flush(flushToDisk: true);
        }

        File.Move(pending, file, overwrite: true);
    }
}
