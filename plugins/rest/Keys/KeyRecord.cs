using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>An API key as it is stored. Keys are written in format 2, and read under every prefix that a release has used.</summary>
internal sealed record KeyRecord(KeyHash Hash, string Created, KeyGrant Grant)
{
    private const string FullPrefix = "keys/";
    private const string ReadOnlyPrefix = "read-only-keys/";
    private const string ModulePrefix = "module-keys/"; // Format 1.
    private const string GeneralPrefix = "keys-v2/"; // Format 2.
    private const int MaxIterations = 1_000_000;

    /// <summary>An older version may have stored a key with the name of one that it did not see. The first one hides the others.</summary>
    public static IReadOnlyList<string> Prefixes { get; } = [FullPrefix, ReadOnlyPrefix, ModulePrefix, GeneralPrefix];

    public static string? Stamp(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <returns>Null if the record is damaged, or has a later format, which may have restrictions that this version lacks.</returns>
    public static KeyRecord? Read(string prefix, string name, string record)
    {
        try
        {
            var json = JsonElement.Parse(record);
            var hash = new KeyHash(
                json.GetProperty("salt").GetBytesFromBase64(),
                json.GetProperty("hash").GetBytesFromBase64(),
                json.GetProperty("iterations").GetInt32());
            return hash.Iterations is > 0 and <= MaxIterations && ReadGrant(prefix, name, json) is { } grant
                ? new KeyRecord(hash, json.Text("created"), grant)
                : null;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    /// <summary>The key and the value in the module's store.</summary>
    public (string Place, string Record) Write(string name)
    {
        var record = new JsonObject
        {
            ["created"] = Created,
            ["salt"] = Convert.ToBase64String(Hash.Salt),
            ["hash"] = Convert.ToBase64String(Hash.Hash),
            ["iterations"] = Hash.Iterations,
            ["read_only"] = Grant.IsReadOnly,
            ["expires"] = Stamp(Grant.Expires),
            ["format"] = 2,
            ["identity"] = Grant.Identity,
            ["scope"] = Grant.Scope switch { null => "cluster", { IsAdmin: true } => "module_admin", _ => "module" },
        };
        if (Grant.Scope is { } scope)
        {
            (record["module"], record["path_prefix"]) = (scope.Module, scope.PathPrefix);
        }

        return (GeneralPrefix + name, record.ToJsonString());
    }

    private static KeyGrant? ReadGrant(string prefix, string name, JsonElement record)
    {
        if (prefix is FullPrefix or ReadOnlyPrefix)
        {
            return new KeyGrant(name, IsReadOnly: prefix == ReadOnlyPrefix);
        }

        if (record.GetProperty("format").GetInt32() != (prefix == ModulePrefix ? 1 : 2))
        {
            return null;
        }

        string Text(string member) => record.GetProperty(member).GetString() ?? throw new FormatException($"'{member}' is null");
        var (identity, scope) = prefix == ModulePrefix ? (name, "module") : (Text("identity"), Text("scope"));
        var isReadOnly = record.GetProperty("read_only").GetBoolean();
        var expiry = record.GetProperty("expires");
        var grant = new KeyGrant(identity, isReadOnly, Expires: expiry.ValueKind == JsonValueKind.Null ? null : expiry.GetDateTimeOffset());
        return scope switch
        {
            _ when !ApiKeyStore.IsName(identity) => null,
            "cluster" => grant,
            "module" or "module_admin" =>
                grant with { Scope = new KeyScope(Text("module"), Text("path_prefix"), isReadOnly, IsAdmin: scope == "module_admin") },
            _ => null,
        };
    }
}
