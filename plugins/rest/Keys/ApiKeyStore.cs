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

    private const string FullPrefix = "keys/";

    // Each kind of key has its own prefix, so that an older version cannot mistake it for a kind with more rights.
    private const string ReadOnlyPrefix = "read-only-keys/";
    private const string ModulePrefix = "module-keys/";
    private const int MaxKeys = 1000;
    private const int MaxIterations = 1_000_000;

    // An older version can create a key with the name of one that it does not see. The first kind in this list then hides the others.
    private static readonly string[] Prefixes = [FullPrefix, ReadOnlyPrefix, ModulePrefix];
    private static readonly KeyHash DummyHash = KeyHash.Of("nobody");

    private readonly byte[] _sessionKey = RandomNumberGenerator.GetBytes(32);

    // By key name. Verifying costs milliseconds, so a verified key is recognized by its mark while its record stays the same.
    private readonly ConcurrentDictionary<string, (string Mark, Caller Caller)> _verified = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, KeyThrottle> _throttles = new(StringComparer.Ordinal);

    public static bool IsName(string name) => name.Length is > 0 and <= MaxNameLength
        && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.' or '@');

    public static string Stamp(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public IEnumerable<string> Names() =>
        Prefixes.SelectMany(prefix => store.WithPrefix(prefix)).Select(static pair => pair.Key.Split('/', 2)[1]).Distinct();

    /// <summary>The key's entry in <c>auth_key_list</c>.</summary>
    public JsonObject Describe(string name)
    {
        var prefix = PrefixOf(name);
        return Read(prefix, store.Get(prefix + name)) switch
        {
            null => new JsonObject { ["created"] = "", ["error"] = $"the record is damaged; run 'ceph auth_key_delete {name}'" },
            { Scope: { } scope } key => scope.Describe(new JsonObject { ["created"] = key.Created, ["expired"] = HasExpired(scope) }),
            var key when prefix == ReadOnlyPrefix => new JsonObject { ["created"] = key.Created, ["read_only"] = true },
            var key => new JsonObject { ["created"] = key.Created },
        };
    }

    /// <summary>Creates a key and returns it. Only its hash is stored, so it cannot be shown again.</summary>
    public async Task<string> CreateAsync(string name, bool isReadOnly, KeyScope? scope, CancellationToken cancellationToken)
    {
        if (!IsName(name))
        {
            throw new CommandException(
                ErrorCode.Invalid, $"invalid key name '{name}'; use 1 to {MaxNameLength} letters, digits, '-', '_', '.' or '@'");
        }

        if (Exists(name))
        {
            // Without the old key's flags, its replacement would be a full key.
            var prefix = PrefixOf(name);
            var old = Read(prefix, store.Get(prefix + name))?.Scope;
            var flags = old?.ToFlags() ?? (prefix == ReadOnlyPrefix ? " --read-only" : "");
            var expiry = old?.Expires is null ? "" : ", and a new --expires";
            throw new CommandException(
                ErrorCode.Exists,
                $"key '{name}' already exists and cannot be shown again; "
                    + $"to replace it, run 'ceph auth_key_delete {name}' and create it again"
                    + (flags is "" ? "" : $" with 'ceph auth_key_create {name}{flags}'{expiry}"));
        }

        if (Names().Count() >= MaxKeys)
        {
            throw new CommandException(
                ErrorCode.TryAgain, $"the limit of {MaxKeys} API keys is reached; delete an unused key");
        }

        var key = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));
        var hash = KeyHash.Of(key);
        var record = new JsonObject
        {
            ["created"] = Stamp(time.GetUtcNow()),
            ["salt"] = Convert.ToBase64String(hash.Salt),
            ["hash"] = Convert.ToBase64String(hash.Hash),
            ["iterations"] = hash.Iterations,
        };
        scope?.Write(record);
        var unscoped = isReadOnly ? ReadOnlyPrefix : FullPrefix;
        await store.SetAsync((scope is null ? unscoped : ModulePrefix) + name, record.ToJsonString(), cancellationToken);
        return key;
    }

    public async Task<bool> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        if (!Exists(name))
        {
            return false;
        }

        // Delete all kinds, the hidden ones first. Otherwise a key that was hidden would become valid.
        foreach (var place in Enumerable.Reverse(Prefixes).Select(prefix => prefix + name).Where(place => store.Get(place) is not null))
        {
            await store.RemoveAsync(place, cancellationToken);
        }

        _verified.TryRemove(name, out _);
        _throttles.TryRemove(name, out _);
        return true;
    }

    /// <summary>Identifies a name and a key without revealing them. It is cheap, and valid only in this process.</summary>
    public string Mark(string name, string key) =>
        Convert.ToHexString(HMACSHA256.HashData(_sessionKey, Encoding.UTF8.GetBytes($"{name}\0{key}")));

    /// <summary>The caller, if the key with this mark has been verified before and is still valid.</summary>
    public Caller? FindVerified(string name, string mark) =>
        _verified.TryGetValue(name, out var known) && known.Mark == mark && known.Caller.IsValid() ? known.Caller : null;

    /// <summary>The caller, or null if the key is wrong or has expired. An unknown name takes as long as a wrong key.</summary>
    public Caller? Verify(string name, string key)
    {
        var prefix = PrefixOf(name);
        var record = store.Get(prefix + name);
        var stored = Read(prefix, record);
        var matches = (stored?.Hash ?? DummyHash).Matches(key);
        if (stored is null || !matches)
        {
            return null;
        }

        bool IsValid() => PrefixOf(name) == prefix && store.Get(prefix + name) == record && !HasExpired(stored.Scope);
        var caller = new Caller(name, IsReadOnly: prefix != FullPrefix, IsValid)
        {
            Scope = stored.Scope,
            Throttle = stored.Scope is null ? null : _throttles.GetOrAdd(name, _ => new KeyThrottle(time)),
        };
        _verified[name] = (Mark(name, key), caller);
        return caller.IsValid() ? caller : null;
    }

    /// <returns>Null if the record is missing or damaged.</returns>
    private static StoredKey? Read(string prefix, string? record)
    {
        if (record is null)
        {
            return null;
        }

        try
        {
            var json = JsonElement.Parse(record);
            var hash = new KeyHash(
                json.GetProperty("salt").GetBytesFromBase64(),
                json.GetProperty("hash").GetBytesFromBase64(),
                json.GetProperty("iterations").GetInt32());
            var scope = prefix == ModulePrefix ? KeyScope.Read(json) : null;
            return hash.Iterations is > 0 and <= MaxIterations ? new StoredKey(hash, json.Text("created"), scope) : null;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    /// <summary>The prefix of the record that counts for this name. For an unknown name, no record has it.</summary>
    private string PrefixOf(string name) => Array.Find(Prefixes, prefix => store.Get(prefix + name) is not null) ?? ModulePrefix;

    private bool Exists(string name) => store.Get(PrefixOf(name) + name) is not null;

    private bool HasExpired(KeyScope? scope) => scope?.Expires is { } expires && expires <= time.GetUtcNow();

    private sealed record StoredKey(KeyHash Hash, string Created, KeyScope? Scope);
}
