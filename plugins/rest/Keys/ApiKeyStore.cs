using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>The API keys: created and shown once, stored as hashes in the module's key-value store.</summary>
internal sealed class ApiKeyStore(ModuleStore store, TimeProvider time)
{
    public const int MaxNameLength = 64;

    private const string Prefix = "keys/";

    // Read-only keys have their own prefix, so that an older version cannot mistake them for full keys.
    private const string ReadOnlyPrefix = "read-only-keys/";
    private const int MaxKeys = 1000;
    private const int MaxIterations = 1_000_000;

    private static readonly KeyHash DummyHash = KeyHash.Of("nobody");

    private readonly byte[] _sessionKey = RandomNumberGenerator.GetBytes(32);

    // By key name. Verifying costs milliseconds, so a verified key is recognized by its mark while its record stays the same.
    private readonly ConcurrentDictionary<string, (string Mark, string Record)> _verified = new(StringComparer.Ordinal);

    public static bool IsName(string name) => name.Length is > 0 and <= MaxNameLength
        && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.' or '@');

    /// <summary>The creation time is null if the record is damaged. A full key hides a read-only key of the same name.</summary>
    public IEnumerable<(string Name, string? Created)> List() => store.WithPrefix(Prefix).Concat(store.WithPrefix(ReadOnlyPrefix))
        .Select(static pair => (Name: pair.Key.Split('/', 2)[1], Read(pair.Value)?.Created))
        .DistinctBy(static key => key.Name);

    public bool IsReadOnly(string name) => store.Get(Prefix + name) is null;

    /// <summary>Creates a key and returns it. Only its hash is stored, so it cannot be shown again.</summary>
    public async Task<string> CreateAsync(string name, bool isReadOnly, CancellationToken cancellationToken)
    {
        if (!IsName(name))
        {
            throw new CommandException(
                ErrorCode.Invalid, $"invalid key name '{name}'; use 1 to {MaxNameLength} letters, digits, '-', '_', '.' or '@'");
        }

        if (store.Get(PlaceOf(name)) is not null)
        {
            throw new CommandException(
                ErrorCode.Exists,
                $"key '{name}' already exists and cannot be shown again; "
                    + $"to replace it, run 'ceph auth_key_delete {name}' and create it again");
        }

        if (List().Count() >= MaxKeys)
        {
            throw new CommandException(
                ErrorCode.TryAgain, $"the limit of {MaxKeys} API keys is reached; delete an unused key");
        }

        var key = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));
        var hash = KeyHash.Of(key);
        var record = new JsonObject
        {
            ["created"] = time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
            ["salt"] = Convert.ToBase64String(hash.Salt),
            ["hash"] = Convert.ToBase64String(hash.Hash),
            ["iterations"] = hash.Iterations,
        };
        await store.SetAsync((isReadOnly ? ReadOnlyPrefix : Prefix) + name, record.ToJsonString(), cancellationToken);
        return key;
    }

    public async Task<bool> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        if (store.Get(PlaceOf(name)) is null)
        {
            return false;
        }

        // Delete both kinds. Otherwise a read-only key that the full key was hiding would become valid.
        foreach (var place in ((string[])[ReadOnlyPrefix + name, Prefix + name]).Where(place => store.Get(place) is not null))
        {
            await store.RemoveAsync(place, cancellationToken);
        }

        _verified.TryRemove(name, out _);
        return true;
    }

    /// <summary>Identifies a name and a key without revealing them. It is cheap, and valid only in this process.</summary>
    public string Mark(string name, string key) =>
        Convert.ToHexString(HMACSHA256.HashData(_sessionKey, Encoding.UTF8.GetBytes($"{name}\0{key}")));

    /// <summary>The caller, if the key with this mark has been verified before and still exists.</summary>
    public Caller? FindVerified(string name, string mark) =>
        _verified.TryGetValue(name, out var known) && known.Mark == mark ? CallerOf(name, known.Record) : null;

    /// <summary>The caller, or null if the key is wrong. An unknown name takes as long as a wrong key.</summary>
    public Caller? Verify(string name, string key)
    {
        var record = store.Get(PlaceOf(name));
        var hash = record is null ? null : Read(record)?.Hash;
        var matches = (hash ?? DummyHash).Matches(key);
        if (record is null || hash is null || !matches)
        {
            return null;
        }

        _verified[name] = (Mark(name, key), record);
        return CallerOf(name, record);
    }

    /// <returns>Null if the record is damaged.</returns>
    private static (KeyHash Hash, string Created)? Read(string record)
    {
        try
        {
            var json = JsonElement.Parse(record);
            var hash = new KeyHash(
                json.GetProperty("salt").GetBytesFromBase64(),
                json.GetProperty("hash").GetBytesFromBase64(),
                json.GetProperty("iterations").GetInt32());
            return hash.Iterations is > 0 and <= MaxIterations ? (hash, json.Text("created")) : null;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    private string PlaceOf(string name) => (IsReadOnly(name) ? ReadOnlyPrefix : Prefix) + name;

    private Caller? CallerOf(string name, string record)
    {
        var isReadOnly = IsReadOnly(name);
        var place = (isReadOnly ? ReadOnlyPrefix : Prefix) + name;
        var caller = new Caller(name, isReadOnly, IsValid: () => store.Get(place) == record);
        return caller.IsValid() ? caller : null;
    }
}
