using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>What a key for one module may use. Everything else is denied.</summary>
/// <param name="PathPrefix">Whole segments below the module's routes, without a trailing slash. Empty for all routes.</param>
/// <param name="IsAdmin">Whether the key may also call the module's routes for administrators.</param>
internal sealed partial record KeyScope(string Module, string PathPrefix, bool IsReadOnly, bool IsAdmin)
{
    private readonly string _root = RouteProxy.RootOf(Module);
    private readonly string _document = RouteProxy.DocumentOf(Module);

    /// <summary>Checks the arguments of <c>auth_key_create</c>.</summary>
    /// <returns>Null if the key is not for a module.</returns>
    public static KeyScope? FromArguments(string? module, string? adminOf, string? pathPrefix, bool isReadOnly)
    {
        if (adminOf is not null && (module is not null || isReadOnly))
        {
            throw Invalid("--admin-of names the module and allows changes; omit --module and --read-only");
        }

        module ??= adminOf;
        if (module is null)
        {
            return pathPrefix is null ? null : throw Invalid("--path-prefix applies only to a key for one module; add --module MODULE");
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

        return new KeyScope(module, pathPrefix?.TrimEnd('/') ?? "", isReadOnly, IsAdmin: adminOf is not null);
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

        if (!modules.EnumerateArray().Any(module => new ModuleStatusReader(module).Name == Module))
        {
            var advice = IsAdmin ? "" : ". For a read-only key, write --read-only";
            throw Invalid($"there is no module '{Module}'; 'ceph module ls' lists the modules{advice}");
        }
    }

    /// <summary>The flags of <c>auth_key_create</c> for a key with the same rights.</summary>
    public string ToFlags() => $" {(IsAdmin ? "--admin-of" : "--module")} {Module}"
        + $"{(PathPrefix is "" ? "" : $" --path-prefix {PathPrefix}")}{(IsReadOnly ? " --read-only" : "")}";

    /// <summary>Judges the target as the client has sent it, because that is what the module gets.</summary>
    /// <param name="target">The percent-encoded path, without the query.</param>
    public bool AllowsTarget(string target)
    {
        if (!IsAtOrBelow(target, _root))
        {
            return target == _document;
        }

        // Most paths have nothing to decode and no dot, and are checked without an allocation.
        return target.AsSpan().ContainsAny('%', '.')
            ? !RouteHeaderRules.HasDotSegment(target)
                && BeginsWithPrefix(target[_root.Length..], static (given, wanted) => Uri.UnescapeDataString(given) == wanted)
            : IsAtOrBelow(target.AsSpan(_root.Length), PathPrefix);
    }

    /// <summary>Whether the key can call the route, with at least some values of its parameters.</summary>
    public bool Allows(ModuleFeatures.Route route) =>
        route.Module == Module
        && (route.Permission == "r" || (!IsReadOnly && (route.Permission == "rw" || IsAdmin)))
        && (BeginsWithPrefix(route.Path, static (declared, wanted) => declared.StartsWith('{') || declared == wanted)
            || (route.Mount is { } mount && IsAtOrBelow(PathPrefix, mount.TrimEnd('/'))));

    private static bool IsAtOrBelow(ReadOnlySpan<char> path, string parent) =>
        path.StartsWith(parent, StringComparison.Ordinal) && path[parent.Length..] is [] or ['/', ..];

    private bool BeginsWithPrefix(string path, Func<string, string, bool> matches)
    {
        var given = path.Split('/');
        var wanted = PathPrefix.Split('/');
        return given.Length >= wanted.Length && given.Zip(wanted, matches).All(static isMatch => isMatch);
    }

    private static CommandException Invalid(string message) => new(ErrorCode.Invalid, message);

    [GeneratedRegex(@"^[a-z][a-z0-9_]{0,62}\z")]
    private static partial Regex ModulePattern();

    [GeneratedRegex(@"^(?=.{1,256}\z)(?:/(?!\.\.?(?:/|\z))[A-Za-z0-9._~@-]+)*/?\z")]
    private static partial Regex PrefixPattern();
}
