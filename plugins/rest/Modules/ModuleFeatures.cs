using System.Text.Json;

namespace MgrPlatform.Plugins.Rest.Modules;

/// <summary>What modules declare for this one to serve: the document <c>module_features</c>.</summary>
internal sealed class ModuleFeatures(JsonElement document)
{
    public const string DocumentName = "module_features";

    /// <summary>One route of a module. The path is relative to the module's root and begins with a slash.</summary>
    public sealed record Route(string Module, string Method, string Path, string Description, string Permission);

    /// <summary>A module's own advice for a health check.</summary>
    public sealed record Advice(string Module, string Explanation, string Remedy);

    public IEnumerable<Route> Routes =>
        from module in document.Members()
        from route in module.Value.Items("routes")
        select new Route(module.Name, route.Text("method"), route.Text("path"), route.Text("desc"), route.Text("perm"));

    public IEnumerable<string> ModulesWithPages =>
        document.Members().Select(static module => module.Name).Where(module => PagesOf(module).Any()).Order(StringComparer.Ordinal);

    public static async Task<ModuleFeatures> ReadAsync(ClusterView cluster, CancellationToken cancellationToken) =>
        new(await cluster.FindAsync(DocumentName, cancellationToken) ?? default);

    public IEnumerable<JsonElement> PagesOf(string module) => document.At(module).Items("pages");

    public Advice? AdviceFor(string code) =>
        (from module in document.Members()
         let advice = module.Value.At("health").At(code)
         where advice.ValueKind == JsonValueKind.Object
         select new Advice(module.Name, advice.Text("explanation"), advice.Text("remedy"))).FirstOrDefault();
}
