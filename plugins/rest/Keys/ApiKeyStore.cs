using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>The API keys: created and shown once, stored as hashes in the module's key-value store.</summary>
internal sealed class ApiKeyStore(ModuleStore store, TimeProvider time)
{
    public const int MaxNameLength = 64;

    private const int MaxKeys = 1000;

    private static readonly KeyHash DummyHash = KeyHash.Of("nobody");

    // Verifying costs milliseconds, so a verified key is recognized by its mark while its record stays the same.
    private readonly ConcurrentDictionary<KeyMark, Caller> _verified = new();
    private readonly ConcurrentDictionary<string, KeyThrottle> _throttles = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, (KeyMark Mark, DateTimeOffset? At)> _expired = new(StringComparer.Ordinal);

    public static bool IsName(string name) => name.Length is > 0 and <= MaxNameLength
        && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.' or '@');

    public IEnumerable<string> Names() =>
        KeyRecord.Prefixes.SelectMany(prefix => store.WithPrefix(prefix)).Select(static pair => pair.Key.Split('/', 2)[1]).Distinct();

    /// <summary>The key's entry in <c>auth_key_list</c>.</summary>
    public JsonObject Describe(string name) => Read(name, Find(name)) is { } key
        ? key.Grant.Describe(key.Created, time)
        : new JsonObject { ["created"] = "", ["error"] = $"the record is damaged; run 'ceph auth_key_delete {name}'" };

    /// <summary>Creates a key and returns it. Only its hash is stored, so it cannot be shown again.</summary>
    public async Task<string> CreateAsync(string name, KeyGrant grant, CancellationToken cancellationToken)
    {
        RequireName("key name", name);
        RequireName("identity", grant.Identity);
        var key = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));
        var (place, record) = new KeyRecord(KeyHash.Of(key), KeyRecord.Stamp(time.GetUtcNow())!, grant).Write(name);

        // In a transaction, no other key is created or deleted between the checks and the write.
        await store.TransactAsync(
            changes =>
            {
                RequirePlaceFor(name, grant);
                return changes.SetAsync(place, record, cancellationToken);
            },
            cancellationToken);
        return key;
    }

    public async Task<bool> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        var existed = await store.TransactAsync(
            async changes =>
            {
                // Delete all kinds. Otherwise a key that was hidden would become valid.
                var places = KeyRecord.Prefixes.Select(prefix => prefix + name).Where(place => changes.Get(place) is not null).ToList();
                await Task.WhenAll(places.Select(place => changes.RemoveAsync(place, cancellationToken)));
                return places.Count > 0;
            },
            cancellationToken);
        _throttles.TryRemove(name, out _);
        _expired.TryRemove(name, out _);
        return existed;
    }

    /// <summary>The caller, if the key with this mark has been verified before and is still valid. Every request calls it.</summary>
    public Caller? FindVerified(KeyMark mark) => _verified.TryGetValue(mark, out var caller) && caller.IsValid() ? caller : null;

    /// <summary>When the key expired, if <see cref="Verify"/> has refused it only for that. A wrong key learns nothing.</summary>
    public DateTimeOffset? FindExpiry(string name, KeyMark mark) =>
        _expired.TryGetValue(name, out var expired) && expired.Mark == mark ? expired.At : null;

    /// <summary>The caller, or null if the key is wrong or has expired. An unknown name takes as long as a wrong key.</summary>
    public Caller? Verify(string name, string key, KeyMark mark)
    {
        var found = Find(name);
        var stored = Read(name, found);
        var matches = (stored?.Hash ?? DummyHash).Matches(key);
        if (stored is null || !matches)
        {
            return null;
        }

        var grant = stored.Grant;
        if (grant.HasExpired(time))
        {
            _expired[name] = (mark, grant.Expires);
            return null;
        }

        object? unchangedIn = null;
        bool IsValid()
        {
            // The store returns the same immutable object until something in it changes, so most requests need no lookup.
            var pairs = store.All;
            if (!ReferenceEquals(pairs, unchangedIn))
            {
                if (Find(name, pairs) != found)
                {
                    return false;
                }

                unchangedIn = pairs;
            }

            return !grant.HasExpired(time);
        }

        foreach (var revoked in _verified.Where(static known => !known.Value.IsValid()))
        {
            _verified.TryRemove(revoked);
        }

        _verified[mark] = new Caller(name, IsReadOnly: grant.IsReadOnly || grant.Scope is not null, IsValid)
        {
            Identity = grant.Identity,
            Scope = grant.Scope,
            Throttle = grant.Scope is null ? null : _throttles.GetOrAdd(name, static _ => new KeyThrottle()),
        };
        return FindVerified(mark);
    }

    private static void RequireName(string what, string name)
    {
        if (!IsName(name))
        {
            throw new CommandException(
                ErrorCode.Invalid, $"invalid {what} '{name}'; use 1 to {MaxNameLength} letters, digits, '-', '_', '.' or '@'");
        }
    }

    private static KeyRecord? Read(string name, (string Prefix, string Record)? found) =>
        found is var (prefix, record) ? KeyRecord.Read(prefix, name, record) : null;

    /// <summary>The record that counts for this name, or null.</summary>
    private static (string Prefix, string Record)? Find(string name, IReadOnlyDictionary<string, string> pairs)
    {
        foreach (var prefix in KeyRecord.Prefixes)
        {
            if (pairs.TryGetValue(prefix + name, out var record))
            {
                return (prefix, record);
            }
        }

        return null;
    }

    private void RequirePlaceFor(string name, KeyGrant grant)
    {
        if (Find(name) is { } existing)
        {
            // Without the old key's flags, its replacement would be a full key.
            var advice = Read(name, existing)?.Grant is { } old
                ? $"create another key with 'ceph auth_key_create NEW_NAME --identity {old.Identity}{old.Flags}'"
                    + $"{(old.Expires is null ? "" : " and a new --expires")}, and then run 'ceph auth_key_delete {name}'"
                : $"run 'ceph auth_key_delete {name}' and create it again";
            throw new CommandException(ErrorCode.Exists, $"key '{name}' already exists and cannot be shown again; to replace it, {advice}");
        }

        var names = Names().ToList();
        if (names.Count >= MaxKeys)
        {
            throw new CommandException(
                ErrorCode.TryAgain, $"the limit of {MaxKeys} API keys is reached; delete an unused key");
        }

        // An operator who expects a new key to inherit the restrictions would otherwise hand out a full key.
        var others = names.Select(other => Read(other, Find(other))?.Grant).OfType<KeyGrant>()
            .Where(other => other.Identity == grant.Identity).ToList();
        if (grant.FindOmittedFlag(others) is { } flag)
        {
            throw new CommandException(
                ErrorCode.Invalid,
                $"every key of identity '{grant.Identity}' has {flag}, so a further one needs it too; for the same rights, "
                    + $"run 'ceph auth_key_create {name} --identity {grant.Identity}{others[0].Flags}'");
        }
    }

    private (string Prefix, string Record)? Find(string name) => Find(name, store.All);
}
