using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary>
/// <c>module check-option</c>, which a client sends before <c>config set</c> or <c>config rm</c>. The value is the command's input,
/// because that is never logged.
/// </summary>
internal sealed class OptionReview(HostEnvironment env, ModuleDirectory modules) : IHostFeature
{
    public void Register(FeatureRegistry registry) => registry.AddCommand("module check-option", Check);

    /// <summary>Whether a client should mask the option's value.</summary>
    public static bool IsSensitive(OptionDeclaration option) =>
        option.IsSecret || IsSensitive(option.Name, option.Type, hasChoices: !option.EnumAllowed.IsEmpty);

    /// <summary>Why the module would not use this value of the option, although the monitors accept it; null if it would.</summary>
    public static string? FindProblem(ModuleAgent agent, string option, string? value) =>
        option == OperatorSandbox.OptionName
            ? OperatorSandbox.Parse(value).DescribeProblem(agent.Name, agent.Declarations.Options.Any(own => own.Name == option))
            : null;

    /// <summary>Ceph and its modules declare no secrets, so text is judged by the option's name. The path of a key is no secret.</summary>
    private static bool IsSensitive(string name, string type, bool hasChoices) =>
        type == "str" && !hasChoices && SecretClassifier.MayBeSecret(name) && !name.EndsWith("_file", StringComparison.OrdinalIgnoreCase);

    private static bool IsSensitive(ModuleAgent? agent, string name)
    {
        var last = name[(name.LastIndexOf('/') + 1)..];
        if (agent is not null && HostOptions.AddTo(agent.Declarations.Options).FirstOrDefault(one => one.Name == last) is { } option)
        {
            return IsSensitive(option);
        }

        var known = OptionSchema.FindInAnyRelease(CephSecrets.NormalizeName(name));
        return IsSensitive(name, known?.Type ?? "str", hasChoices: known?.Choices.Count > 0);
    }

    private CommandResult Check(CommandRequest request)
    {
        var name = $"{request.Command["option"]}";
        var parts = name.Split('/', 3);
        var agent = parts is ["mgr", var module, _] ? modules.Find(module) : null;
        var value = request.Input.IsEmpty ? null : Encoding.UTF8.GetString(request.Input.Span);
        List<(string Severity, string Text)> reasons = [];
        if (agent?.Plugin is { } plugin && FindExposure(agent, plugin, name, value) is { } exposure)
        {
            reasons.Add(("unsafe", exposure));
        }

        if (agent is not null && FindProblem(agent, parts[2], value) is { } problem)
        {
            reasons.Add(("warning", problem));
        }

        var isSensitive = IsSensitive(agent, name);
        if (!CommandOutput.WantsJson(request))
        {
            var lines = reasons.Select(static reason => $"{reason.Severity}: {reason.Text}\n");
            return CommandResult.Success($"sensitive: {(isSensitive ? "yes" : "no")}\n{string.Concat(lines)}");
        }

        var entries = reasons.Select(static reason => new JsonObject { ["severity"] = reason.Severity, ["text"] = reason.Text });
        var json = new JsonObject { ["sensitive"] = isSensitive, ["reasons"] = new JsonArray([.. entries]) };
        return CommandOutput.Json(json, request.Format);
    }

    /// <summary>Any option can lift a sandbox, if the manifest names it as the sandbox's exception.</summary>
    private string? FindExposure(ModuleAgent agent, Plugin plugin, string key, string? value)
    {
        var options = agent.OptionsFor(plugin);
        var before = SandboxPolicy.Of(plugin, env.Backend.Identity.ManagerId, options);
        var after = SandboxPolicy.Of(plugin, env.Backend.Identity.ManagerId, options.With(key, value));
        return after is { Sandbox: null, Refusal: null } && before is not { Sandbox: null, Refusal: null }
            ? $"Module '{agent.Name}' would lose its sandbox, because {after.Reason}. Without one, a module can use the manager's key."
            : null;
    }
}
