using System.Text.Json.Nodes;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Cli.Plugins;

/// <summary>An HTTP route of a running module.</summary>
/// <param name="Mount">The path of the application that it belongs to, if any.</param>
/// <param name="OpenApi">The path of that application's document.</param>
internal sealed record ModuleRoute(string Method, string Path, string Permission, string? Mount, string? OpenApi)
{
    public static IEnumerable<ModuleRoute> All(ModuleHost host, string module) =>
        from route in JsonNode.Parse(host.FindDocument("module_features")!.Json.Span)?[module]?["routes"]?.AsArray() ?? []
        select new ModuleRoute(
            $"{route["method"]}", $"{route["path"]}", $"{route["perm"]}", (string?)route["mount"], (string?)route["openapi"]);
}
