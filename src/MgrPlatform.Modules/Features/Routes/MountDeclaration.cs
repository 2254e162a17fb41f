using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.PluginSdk.Hosting.Frames;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>
/// An application of a web framework that handles every path below its own. It becomes one route for each method, so that permissions,
/// the audit log and limits need no rules of their own.
/// </summary>
/// <param name="Prefix">Its path without a trailing slash, which is empty for the root.</param>
/// <param name="Declared">Its path as the module has written it.</param>
/// <param name="OpenApi">The path of its own OpenAPI document below the module's routes, if it has one.</param>
internal sealed record MountDeclaration(string Prefix, string Declared, string? OpenApi)
{
    private const int MaxMounts = 16;

    public ImmutableArray<string> Segments { get; } = [.. RouteDeclaration.Split(Prefix)];

    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    public static IEnumerable<RouteDeclaration> ReadAll(JsonElement declarations)
    {
        var mounts = Objects(declarations, "mounts", MaxMounts).Select(Read).ToList();
        RefuseDuplicates(mounts.Select(static routes => routes[0].Mount!.Prefix + "/"), "the mount");
        return mounts.SelectMany(static routes => routes);
    }

    private static RouteDeclaration[] Read(JsonElement json, int index)
    {
        var path = ReadPath(json, "path", $"mounts[{index}].");
        var where = $"mounts[{index}] ('{path}').";
        RefuseUnknownProperties(json, path);
        var read = Choice(json, "read_perm", where, RouteDeclaration.Permissions, "r");
        var write = Choice(json, "write_perm", where, RouteDeclaration.Permissions, read == RouteDeclaration.Admin ? read : "rw");
        if (Array.IndexOf(RouteDeclaration.Permissions, write) < Array.IndexOf(RouteDeclaration.Permissions, read))
        {
            throw new FormatException(
                $"the mount '{path}' needs '{read}' for reads, so its permission for changes cannot be '{write}'. "
                    + "A framework's method override would let a POST request read");
        }

        var prefix = path.TrimEnd('/');
        var mount = new MountDeclaration(prefix, path, TryGet(json, "openapi", out _) ? prefix + ReadPath(json, "openapi", where) : null);
        var (maxBodyBytes, bodyHeaders) = RouteDeclaration.ReadBodyRules(json, where, MessageBody.MaxWholeBytes);
        var description = Text(json, "desc", where, "");
        return Array.ConvertAll(RouteDeclaration.Methods, method =>
            new RouteDeclaration(method, prefix + "/{**path}", description, method == "GET" ? read : write)
            {
                Mount = mount, MaxBodyBytes = method == "GET" ? null : maxBodyBytes, BodyHeaders = bodyHeaders,
            });
    }

    private static string ReadPath(JsonElement json, string name, string where)
    {
        var path = Text(json, name, where);
        return RouteDeclaration.IsValidPath(path) && !path.Contains('{', StringComparison.Ordinal)
            ? path
            : throw new FormatException(
                $"'{where}{name}' is '{ModuleText.OneLine(path)}'; write it like {(name == "path" ? "/app" : "/openapi.json")}. "
                    + "A segment is made of letters, digits and ._~-");
    }

    /// <summary>A route's <c>perm</c> is an easy mistake here. If it were ignored, more keys could call the application.</summary>
    private static void RefuseUnknownProperties(JsonElement json, string path)
    {
        if (TryGet(json, "unknown_properties", out var unknown) && unknown.ValueKind == JsonValueKind.Object
            && unknown.EnumerateObject().Select(static property => property.Name).FirstOrDefault() is { } name)
        {
            var valid = string.Join(", ", Texts(json, "valid_properties", "", max: 32));
            throw new FormatException(ModuleText.OneLine($"the mount '{path}' has the unknown property '{name}'; use {valid}"));
        }
    }
}
