using System.Text.Json;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Modules;

/// <summary>What modules declare for this one to serve: the document <c>module_features</c>.</summary>
internal sealed class ModuleFeatures(JsonElement document)
{
    public const string DocumentName = "module_features";

    public const string OwnName = "rest";

    /// <summary>One route of a module. The path is relative to the module's root and begins with a slash.</summary>
    /// <param name="Json">Its whole entry.</param>
    public sealed record Route(string Module, string Method, string Path, string Description, string Permission, JsonElement Json)
    {
        public static Route Of(string module, JsonElement json) =>
            new(module, json.Text("method"), json.Text("path"), json.Text("desc"), json.Text("perm"), json);

        /// <summary>The path of the application that handles everything below it; null for a route of its own.</summary>
        public string? Mount => Json.Text("mount") is { Length: > 0 } path ? path : null;
    }

    /// <summary>A module's own advice for a health check.</summary>
    public sealed record Advice(string Module, string Explanation, string Remedy);

    public IEnumerable<Route> Routes =>
        from module in document.Members()
        from route in module.Value.Items("routes")
        select Route.Of(module.Name, route);

    public IEnumerable<string> ModulesWithPages =>
        document.Members().Select(static module => module.Name).Where(module => PagesOf(module).Any()).Order(StringComparer.Ordinal);

    public IEnumerable<string> ObservedModules =>
        document.Members().Where(static module => module.Value.Text("mode") == "observe").Select(static module => module.Name);

    /// <summary>The modules that have no use for act mode, according to their manifests.</summary>
    public IEnumerable<string> ReadingModules =>
        from module in document.Members()
        where module.Value.At("declares_changes").ValueKind == JsonValueKind.False
        select module.Name;

    /// <summary>The prefixes of all modules' commands.</summary>
    public IEnumerable<string> Commands =>
        document.Members().SelectMany(static module => module.Value.Items("commands")).Select(static prefix => $"{prefix}");

    /// <summary>How the commands begin that the host handles in addition to those of its modules.</summary>
    public IEnumerable<string> BuiltIn =>
        document.Members().SelectMany(static module => module.Value.Items("built_in")).Select(static start => $"{start}").Distinct();

    /// <summary>What an operator types before a module's command. In a sidecar, it is not <c>ceph</c>.</summary>
    public string Cli => document.At(OwnName).Text("cli") is { Length: > 0 } cli ? cli : "ceph";

    /// <summary>What an operator types before a command, without the sidecar's directory, because clients without a key see it.</summary>
    public string PublicCli => Cli.Split(" --dir ", 2) is [var program, _] ? $"{program} --dir DIR" : Cli;

    /// <summary>The host would refuse each command too, but only after the request has been acknowledged.</summary>
    /// <exception cref="ProblemException">403: this module is in observe mode.</exception>
    public void RequireActMode()
    {
        if (ObservedModules.Contains(OwnName))
        {
            throw new ProblemException(
                StatusCodes.Status403Forbidden,
                $"module '{OwnName}' is in observe mode, so nothing was sent; to allow changes, run: {Cli} module mode {OwnName} act",
                -ErrorCode.PermissionDenied);
        }
    }

    public static async Task<ModuleFeatures> ReadAsync(ClusterView cluster, CancellationToken cancellationToken) =>
        new(await cluster.FindAsync(DocumentName, cancellationToken) ?? default);

    public IEnumerable<JsonElement> PagesOf(string module) => document.At(module).Items("pages");

    public Advice? AdviceFor(string code) =>
        (from module in document.Members()
         let advice = module.Value.At("health").At(code)
         where advice.ValueKind == JsonValueKind.Object
         select new Advice(module.Name, advice.Text("explanation"), advice.Text("remedy"))).FirstOrDefault();
}
