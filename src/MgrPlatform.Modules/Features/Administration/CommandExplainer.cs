using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary>
/// <c>module explain</c>, which clients send when they do not find a command. Commands are declared in code, so those of a module that
/// has not loaded are in no table. A client sends only the first word, because the others may be secret arguments.
/// </summary>
internal sealed class CommandExplainer(HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands) : IHostFeature
{
    private const int MaxListed = 3;

    public void Register(FeatureRegistry registry) => registry.AddCommand("module explain", Explain);

    private static bool IsNamed(string module, string word) => module.Replace('-', '_') == word.Replace('-', '_');

    /// <summary>Whether its files may declare commands that are not in the table.</summary>
    private static bool HasUnknownCommands(ModuleAgent agent) => agent.Availability.Kind switch
    {
        AvailabilityKind.Running or AvailabilityKind.Migrating => agent.Source.Hidden.Any(static hidden => hidden.IsEdited),

        // Ceph's disabled modules are left out, because many of them lack a library.
        AvailabilityKind.Disabled => agent is { Plugin.IsPartOfCeph: false, Declarations.Commands.IsEmpty: true }
            && (agent.KnownProblem.Length > 0 || agent.Description?.Declarations == ModuleDeclarations.None),
        AvailabilityKind.Building or AvailabilityKind.Outdated => true,
        _ => agent.Declarations.Commands.IsEmpty || agent.Description?.Stamp != agent.Plugin?.Stamp,
    };

    private static IEnumerable<string> LinesOf(ModuleAgent agent)
    {
        var availability = agent.Availability;
        return new[] { availability.Explanation, availability.SourceNote }.Where(static line => line.Length > 0);
    }

    private CommandResult Explain(CommandRequest request)
    {
        var word = $"{request.Command["word"]}";
        var module = modules.All.Select(static agent => agent.Name).Concat(commands.Missing).FirstOrDefault(name => IsNamed(name, word));
        var text = string.Join('\n', module is null ? ListPossibleOwners() : Describe(module));
        return CommandOutput.WantsJson(request)
            ? CommandOutput.Json(new JsonObject { ["module"] = module, ["text"] = text }, request.Format)
            : CommandResult.Success(text.Length > 0 ? $"{text}\n" : "no module has this name, and all enabled modules have loaded\n");
    }

    private IEnumerable<string> Describe(string module)
    {
        if (modules.Find(module) is not { } agent)
        {
            return [env.Options.Hints.Adapt(Availability.ExplainMissing(module))];
        }

        if (agent.Availability.Kind != AvailabilityKind.Running)
        {
            return LinesOf(agent);
        }

        var prefixes = commands.Table.Entries.Where(entry => entry.Owner == module).Select(static entry => entry.Prefix).ToList();
        var offered = prefixes.Count switch
        {
            0 => $"it has no commands; see 'ceph module logs {module}'",
            > MaxListed => $"'ceph module info {module}' lists its commands",
            _ => $"its commands are: {string.Join(", ", prefixes)}",
        };
        return LinesOf(agent).Prepend(agent.AdaptHints($"module '{module}' is running, and {offered}"));
    }

    private List<string> ListPossibleOwners()
    {
        var missing = commands.Missing.Where(name => modules.Find(name) is null).SelectMany(Describe);
        var owners = modules.All.Where(HasUnknownCommands).OrderBy(static agent => agent.State == ModuleState.Disabled);
        var lines = missing.Concat(owners.SelectMany(LinesOf)).ToList();
        if (lines.Count > MaxListed)
        {
            lines = [.. lines.Take(MaxListed), env.Options.Hints.Adapt("'ceph module ls' lists more")];
        }

        return lines.Count == 0 ? [] : ["The command may belong to code that is not loaded:", .. lines.Select(static line => $"  {line}")];
    }
}
