using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Who a key belongs to, what it may do, and for how long.</summary>
/// <param name="Identity">The caller that modules see. Several keys can share it.</param>
/// <param name="Scope">Null unless the key is for one module.</param>
/// <param name="Expires">Null if the key does not expire.</param>
internal sealed partial record KeyGrant(string Identity, bool IsReadOnly, KeyScope? Scope = null, DateTimeOffset? Expires = null)
{
    private const int MaxDays = 3650;

    /// <summary>The flags of <c>auth_key_create</c> for a key with the same rights.</summary>
    public string Flags => Scope?.ToFlags() ?? (IsReadOnly ? " --read-only" : "");

    /// <summary>Checks the argument <c>--expires</c>.</summary>
    public static TimeSpan ParseDuration(string text)
    {
        var seconds = !DurationPattern().IsMatch(text) ? 0 : long.Parse(text[..^1], CultureInfo.InvariantCulture) * text[^1] switch
        {
            's' => 1,
            'm' => TimeSpan.SecondsPerMinute,
            'h' => TimeSpan.SecondsPerHour,
            _ => TimeSpan.SecondsPerDay,
        };
        return seconds is > 0 and <= MaxDays * TimeSpan.SecondsPerDay
            ? TimeSpan.FromSeconds(seconds)
            : throw new CommandException(
                ErrorCode.Invalid, $"invalid expiry '{text}'; use a duration such as 30m, 12h or 90d, of at most {MaxDays}d");
    }

    public bool HasExpired(TimeProvider time) => Expires is { } expires && expires <= time.GetUtcNow();

    /// <summary>A flag that restricts all the other keys and not this one, or null.</summary>
    public string? FindOmittedFlag(IReadOnlyList<KeyGrant> others)
    {
        (string Flag, Func<KeyGrant, bool> IsIn)[] restrictions =
        [
            ("--module", static grant => grant.Scope is not null),
            ("--path-prefix", static grant => grant.Scope is { PathPrefix.Length: > 0 }),
            ("--read-only", static grant => grant.IsReadOnly),
        ];
        return others.Count == 0 ? null : Array.Find(restrictions, one => others.All(one.IsIn) && !one.IsIn(this)).Flag;
    }

    /// <summary>The members of the key's entry in <c>auth_key_list</c>.</summary>
    public JsonObject Describe(string created, TimeProvider time)
    {
        var entry = new JsonObject { ["created"] = created, ["identity"] = Identity };
        if (Scope is not null)
        {
            (entry["module"], entry["path_prefix"], entry["admin"]) = (Scope.Module, Scope.PathPrefix, Scope.IsAdmin);
        }

        if (Scope is not null || IsReadOnly)
        {
            entry["read_only"] = IsReadOnly;
        }

        if (Scope is not null || Expires is not null)
        {
            (entry["expires"], entry["expired"]) = (KeyRecord.Stamp(Expires), HasExpired(time));
        }

        return entry;
    }

    [GeneratedRegex(@"^[0-9]{1,9}[smhd]\z")]
    private static partial Regex DurationPattern();
}
