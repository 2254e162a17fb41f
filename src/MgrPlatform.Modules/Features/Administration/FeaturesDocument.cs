using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Reports;
using MgrPlatform.Modules.Features.Routes;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary>The document from which <c>rest</c> learns each module's routes, pages, advice and mode. Thread-safe.</summary>
internal sealed class FeaturesDocument(HostEnvironment env, ModuleDirectory modules, HealthKeeper checks, ModuleModes modes) : IHostFeature
{
    private const string FeaturesName = "module_features";

    private readonly Lock _lock = new();
    private readonly DocumentSet _documents = new();

    public void Register(FeatureRegistry registry) => registry.Documents.Add(FeaturesName, Features);

    private Document? Features()
    {
        lock (_lock)
        {
            var features = new JsonObject(modules.All.Select(agent => Member(agent.Name, FeaturesOf(agent))));
            _documents.Publish(FeaturesName, JsonBytes.Write(writer => features.WriteTo(writer)));
            return _documents.Find(FeaturesName);
        }
    }

    /// <summary>A disabled module has no routes or pages, but a client can still send its commands, secrets included.</summary>
    private JsonObject FeaturesOf(ModuleAgent agent)
    {
        var declarations = agent.Declarations;
        var manifest = (agent.Loaded?.Plugin ?? agent.Plugin)?.Manifest;
        var isEnabled = env.Backend.EnabledModules.Contains(agent.Name);
        var routes = declarations.All<RouteDeclaration>().Select(static route => route.ToJson());
        var pages = (manifest?.Pages ?? []).Select(static JsonNode (page) => new JsonObject
        {
            ["title"] = page.Title, ["command"] = page.Command, ["refresh_s"] = page.RefreshSeconds,
            ["inputs"] = List(page.Inputs), ["sections"] = new JsonArray([.. page.Sections.Select(Describe)]),
            ["arguments"] = new JsonObject(page.Arguments.Select(static argument => Member(argument.Name, DescribeArgument(argument)))),
        });
        var secrets = declarations.Commands.Where(static command => !command.SecretNames.IsEmpty)
            .DistinctBy(static command => command.Prefix)
            .Select(static command => Member(command.Prefix, List(command.SecretNames)));
        var health = checks.AdviceOf(agent.Name).Select(static check =>
            Member(check.Key, new JsonObject { ["explanation"] = check.Value.Explanation, ["remedy"] = check.Value.Remedy }));
        return new JsonObject
        {
            ["description"] = manifest?.Description ?? "",
            ["routes"] = isEnabled ? new JsonArray([.. routes]) : [],
            ["pages"] = isEnabled && agent.Loaded is not null && declarations.CanRun ? new JsonArray([.. pages]) : [],
            ["secret_args"] = new JsonObject(secrets),
            ["health"] = new JsonObject(health),
            ["mode"] = modes.NameOf(agent.Name),
            ["declares_changes"] = manifest is null || ChangeRules.DeclaresChanges(manifest.Capabilities),
            ["cli"] = env.Options.Hints.Program,
            ["built_in"] = List(HostCommands.BeginningsFor(agent.Name)),
            ["commands"] = List(declarations.Commands.Select(static command => command.Prefix).Distinct()),
        };
    }

    private static JsonObject Describe(PageSection section) => new()
    {
        ["view"] = section.View,
        ["title"] = section.Title,
        ["command"] = section.Command,
        ["args"] = new JsonObject(section.Arguments.Select(static argument => Member(argument.Key, argument.Value))),
        ["columns"] = List(section.Columns),
        ["metric"] = section.Metric,
        ["fields"] = List(section.Fields),
        ["input_label"] = section.InputLabel,
        ["output"] = section.Output,
        ["jobs"] = List(section.Jobs),
        ["thresholds"] = new JsonArray([.. section.Thresholds.Select(DescribeThreshold)]),
        ["actions"] = new JsonArray([.. section.Actions.Select(DescribeAction)]),
    };

    private static JsonObject DescribeArgument(PageArgument argument) => new()
    {
        ["example"] = argument.Example,
        ["choices"] = argument.Choices,
        ["choices_command"] = argument.ChoicesCommand,
    };

    private static JsonObject DescribeThreshold(PageThreshold threshold) => new()
    {
        ["columns"] = List(threshold.Columns),
        ["level"] = threshold.Level,
        ["from"] = threshold.Value is { } value ? JsonValue.Create(value) : JsonValue.Create(threshold.Ratio),
    };

    private static JsonObject DescribeAction(RowAction action) => new()
    {
        ["title"] = action.Title,
        ["command"] = action.Command,
        ["input"] = action.Input,
    };

    private static JsonArray List(IEnumerable<string> names) => new([.. names.Select(static name => (JsonNode)name)]);

    private static KeyValuePair<string, JsonNode?> Member(string name, JsonNode value) => new(name, value);
}
