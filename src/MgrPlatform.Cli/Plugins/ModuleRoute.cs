using System.Text.Json.Nodes;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Cli.Plugins;

/// <summary>An HTTP route of a running module.</summary>
internal sealed record ModuleRoute(string Method, string Path, string Permission)
{
    public static IEnumerable<ModuleRoute> All(ModuleHost host, string module) =>
        from route in JsonNode.Parse(host.FindDocument("module_features")!.Json.Span)?[module]?["routes"]?.AsArray() ?? []
        select new ModuleRoute($"{route["method"]}", $"{route["path"]}", $"{route["perm"]}");
}
