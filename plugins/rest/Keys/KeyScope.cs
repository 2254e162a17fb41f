using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>What a key for one module may use. Everything else is denied.</summary>
/// <param name="PathPrefix">Whole segments below the module's routes, without a trailing slash. Empty for all routes.</param>
/// <param name="Expires">Null if the key does not expire.</param>
internal sealed partial record KeyScope(string Module, string PathPrefix, bool IsReadOnly, DateTimeOffset? Expires)
{
    private const int Format = 1;
    private const int MaxDays = 3650;

    /// <summary>Checks the arguments of <c>auth_key_create</c>.</summary>
    /// <returns>Null if the key is not for a module.</returns>
    public static KeyScope? FromArguments(string? module, string? pathPrefix, bool isReadOnly, string? expires, DateTimeOffset now)
    {
        if (module is null)
        {
            return pathPrefix is null && expires is null
                ? null
                : throw Invalid("--path-prefix and --expires apply only to a key for one module; add --module MODULE");
        }

        // Ceph's parser gives the second word of '--read-only true' to the next positional argument.
        if (module is "true" or "false")
        {
            throw Invalid($"unexpected argument '{module}'; write --read-only without a value, or omit it");
        }

        if (!ModulePattern().IsMatch(module))
        {
            throw Invalid($"invalid module name '{module}'; 'ceph module ls' lists the modules");
        }

        if (pathPrefix is not null && !PrefixPattern().IsMatch(pathPrefix))
        {
            throw Invalid($"invalid path prefix '{pathPrefix}'; write it like /teams/red, with letters, digits and ._~@- in each segment");
        }

        if (pathPrefix is not null && FindModule(pathPrefix) is not null)
        {
            throw Invalid($"invalid path prefix '{pathPrefix}'; omit {RouteProxy.RootOf(module)}, and write it like /teams/red");
        }

        return new KeyScope(module, pathPrefix?.TrimEnd('/') ?? "", isReadOnly, expires is null ? null : now + ParseDuration(expires));
    }

    /// <summary>The module whose routes or OpenAPI document this path names; null for any other path.</summary>
    public static string? FindModule(string path) =>
        path.Split('/') is [_, _, _, _, var module, ..] && ModulePattern().IsMatch(module)
        && (path == RouteProxy.DocumentOf(module) || $"{path}/".StartsWith($"{RouteProxy.RootOf(module)}/", StringComparison.Ordinal))
            ? module
            : null;

    /// <summary>Ceph's parser takes a mistyped flag, such as <c>readonly</c>, for the module, so an unknown name is refused.</summary>
    public async Task RequireModuleAsync(ClusterView cluster, CancellationToken cancellationToken)
    {
        JsonElement modules;
        try
        {
            modules = await cluster.ModulesAsync(cancellationToken);
        }
        catch (Exception error) when (error is ProblemException or ModuleCallException or JsonException)
        {
            throw new CommandException(
                ErrorCode.InputOutput,
                $"no key was created, because the list of modules could not be read to check '{Module}': {error.Message}; "
                    + "repeat the command when 'ceph module ls' works");
        }

        if (!modules.EnumerateArray().Any(module => module.Text("name") == Module))
        {
            throw Invalid($"there is no module '{Module}'; 'ceph module ls' lists the modules. For a read-only key, write --read-only");
        }
    }

    /// <summary>The flags of <c>auth_key_create</c> for a key with the same rights.</summary>
    public string ToFlags() =>
        $" --module {Module}{(PathPrefix is "" ? "" : $" --path-prefix {PathPrefix}")}{(IsReadOnly ? " --read-only" : "")}";

    /// <exception cref="FormatException">The record has a later format, which may have restrictions that this version lacks.</exception>
    public static KeyScope Read(JsonElement record)
    {
        string Text(string name) => record.GetProperty(name).GetString() ?? throw new FormatException($"'{name}' is null");
        if (record.GetProperty("format").GetInt32() != Format)
        {
            throw new FormatException("unknown format");
        }

        var expires = record.GetProperty("expires");
        return new KeyScope(
            Text("module"),
            Text("path_prefix"),
            record.GetProperty("read_only").GetBoolean(),
            expires.ValueKind == JsonValueKind.Null ? null : expires.GetDateTimeOffset());
    }

    /// <summary>Adds the members that <see cref="Read"/> needs.</summary>
    public void Write(JsonObject record) => Describe(record)["format"] = Format;

    /// <summary>Adds the restrictions to a key's entry, and returns it.</summary>
    public JsonObject Describe(JsonObject entry)
    {
        entry["module"] = Module;
        entry["path_prefix"] = PathPrefix;
        entry["read_only"] = IsReadOnly;
        entry["expires"] = Expires is { } expires ? ApiKeyStore.Stamp(expires) : null;
        return entry;
    }

    /// <summary>Judges the target as the client has sent it, because that is what the module gets.</summary>
    /// <param name="target">The percent-encoded path, without the query.</param>
    public bool AllowsTarget(string target)
    {
        if (target == RouteProxy.DocumentOf(Module))
        {
            return true;
        }

        var root = RouteProxy.RootOf(Module);
        return $"{target}/".StartsWith($"{root}/", StringComparison.Ordinal)
            && !RouteHeaderRules.HasDotSegment(target)
            && BeginsWithPrefix(target[root.Length..], static (given, wanted) => Uri.UnescapeDataString(given) == wanted);
    }

    /// <summary>Whether the key can call the route, with at least some values of its parameters.</summary>
    public bool Allows(ModuleFeatures.Route route) =>
        route.Module == Module
        && (route.Permission == "r" || (route.Permission == "rw" && !IsReadOnly))
        && BeginsWithPrefix(route.Path, static (declared, wanted) => declared.StartsWith('{') || declared == wanted);

    private bool BeginsWithPrefix(string path, Func<string, string, bool> matches)
    {
        var given = path.Split('/');
        var wanted = PathPrefix.Split('/');
        return given.Length >= wanted.Length && given.Zip(wanted, matches).All(static isMatch => isMatch);
    }

    private static TimeSpan ParseDuration(string text)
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
            : throw Invalid($"invalid expiry '{text}'; use a duration such as 30m, 12h or 90d, of at most {MaxDays}d");
    }

    private static CommandException Invalid(string message) => new(ErrorCode.Invalid, message);

    [GeneratedRegex(@"^[a-z][a-z0-9_]{0,62}\z")]
    private static partial Regex ModulePattern();

    [GeneratedRegex(@"^(?=.{1,256}\z)(?:/(?!\.\.?(?:/|\z))[A-Za-z0-9._~@-]+)*/?\z")]
    private static partial Regex PrefixPattern();

    [GeneratedRegex(@"^[0-9]{1,9}[smhd]\z")]
    private static partial Regex DurationPattern();
}
