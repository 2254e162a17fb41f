using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Sandbox;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>The commands <c>module mode</c> and <c>module actions</c>.</summary>
internal sealed class ActionCommands(HostEnvironment env, ModuleDirectory modules, ModuleModes modes, ActionLog actionLog) : IHostFeature
{
    private const int DefaultCount = 50;
    private const string UnconfinedNote =
        "the module has no sandbox, so it can still make changes without the manager, for example by running programs";

    public void Register(FeatureRegistry registry)
    {
        registry.AddCommands("module mode", (request, token) => SetModeAsync(modules.NamedBy(request), request, token));
        registry.AddCommands("module actions", (request, _) => ListAsync(request));
        registry.CommandFilters.Add((agent, execute) => modes.IsObserved(agent.Name) ? NoteObservedAsync(agent, execute) : execute());
        registry.Records.AddRange(ActionPage.Records, ModuleModes.Records, ModuleModes.Acting);
        registry.AfterDrain.Add(actionLog.FlushAsync);
    }

    private async Task<CommandResult> SetModeAsync(ModuleAgent agent, CommandRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return request.Command["mode"]!.GetValue<string>() == ModuleModes.Observe
                ? await ObserveAsync(agent, cancellationToken)
                : await ActAsync(agent, cancellationToken);
        }
        catch (ModuleCallException error)
        {
            return CommandResult.Failure(error.Errno, $"the mode of module '{agent.Name}' was not changed: {error.Message}");
        }
    }

    private async Task<CommandResult> ListAsync(CommandRequest request)
    {
        // The log of a module that was removed is still of interest.
        var module = $"{request.Command["module"]}" is var name && actionLog.Has(name) ? name : modules.NamedBy(request).Name;
        var count = request.Command["count"] is JsonValue value && value.TryGetValue<long>(out var given) ? (int)given : DefaultCount;
        var known = actionLog.Of(module);
        var actions = known[Math.Max(0, known.Length - count)..];
        await actionLog.FlushAsync(); // What an operator has seen must still be there after a failover.
        if (CommandOutput.WantsJson(request))
        {
            return CommandOutput.Json(writer => JsonSerializer.Serialize(writer, actions, ActionJson.Default.Actions), request.Format);
        }

        if (actions.Length == 0)
        {
            return CommandResult.FromStatus($"module '{module}' has sent no changing commands");
        }

        var table = CommandOutput.Table([["TIME", "TRIGGER", "RESULT", "COMMAND"], .. actions.Select(Row)]);
        var note = actions.Length < known.Length ? $"showing the last {actions.Length} of {known.Length}; give a count to see more" : "";
        return CommandResult.Success(table, note);
    }

    /// <summary>Runs a command or a schedule of a module. If observe mode held something back meanwhile, the result reports that.</summary>
    public async Task<CommandResult> NoteObservedAsync(ModuleAgent agent, Func<Task<CommandResult>> run)
    {
        var before = actionLog.ObservedCount(agent.Name);
        var result = await run();
        var held = actionLog.ObservedCount(agent.Name) - before;
        if (held <= 0)
        {
            return result;
        }

        var note = $"module '{agent.Name}' is in observe mode: {held} change(s) recorded and not sent; "
            + $"see 'ceph module actions {agent.Name}'";
        return result with { Status = result.Status.Length == 0 ? note : $"{result.Status.TrimEnd()}\n{note}" };
    }

    private async Task<CommandResult> ObserveAsync(ModuleAgent agent, CancellationToken cancellationToken)
    {
        if ((agent.Loaded?.Plugin ?? agent.Plugin) is not { } plugin)
        {
            return CommandResult.Failure(Errno.NotFound, $"this manager does not have the files of module '{agent.Name}'");
        }

        await modes.ObserveAsync(plugin, cancellationToken);
        var isConfined = OperatorSandbox.Of(agent.Name, env.Backend.Options).ApplyTo(plugin.Manifest?.Sandbox) is not null;
        return CommandResult.Success(
            $"module '{agent.Name}' is in observe mode: its changes are recorded and not sent; "
                + env.Options.Hints.Adapt($"see 'ceph module actions {agent.Name}'\n"),
            isConfined ? "" : UnconfinedNote);
    }

    private async Task<CommandResult> ActAsync(ModuleAgent agent, CancellationToken cancellationToken)
    {
        var wasObserved = modes.IsObserved(agent.Name);
        await modes.ActAsync(agent.Name, cancellationToken);
        var hasReaderKey = modes.Logins.HasRun(agent.Name, canWrite: false);

        // Only a new run gets another key, and the mode may have caused the failure.
        var problem = hasReaderKey || (wasObserved && agent.State is ModuleState.Failed or ModuleState.Unsupported)
            ? await agent.ReloadAsync(cancellationToken)
            : null;
        var warning = wasObserved ? WarnOfStoredData(agent) : "";
        if (problem is not null && agent.Current is { } run && modes.Logins.Find(agent.Name, run.Number) == RadosKey.Reader)
        {
            var error = $"module '{agent.Name}' is in act mode, but still has its read-only key for librados, because it was not "
                + $"reloaded: {problem}; correct that, and run '{env.Options.Hints.Line($"module reload {agent.Name}")}'";
            return CommandResult.Failure(Errno.Invalid, $"{error}\n{warning}".TrimEnd());
        }

        warning = problem is null ? warning : $"warning: module '{agent.Name}' was not reloaded: {problem}\n{warning}".TrimEnd();
        return CommandResult.Success($"module '{agent.Name}' is in act mode: its changes are sent from now on\n", warning);
    }

    private string WarnOfStoredData(ModuleAgent agent)
    {
        var mayBeMisled = agent.Plugin is { } plugin && !ActionGate.FailsHeldChanges(plugin, env.Backend.Store);
        var stored = actionLog.TakePretense(agent.Name) switch
        {
            Pretense.Stored => "stored",
            Pretense.Unknown when mayBeMisled && env.Backend.Store.Below(StoreKey.PrefixOf(agent.Name)).Any() => "may have stored",
            _ => null,
        };
        return stored is null
            ? ""
            : $"warning: module '{agent.Name}' {stored} data after a change that was not sent, so its data may show that change as made. "
                + $"Held changes are not replayed; compare its data with 'ceph module actions {agent.Name}'";
    }

    private static string[] Row(ModuleAction action)
    {
        var time = action.Time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
        var result = action is { Result: ModuleAction.Failed, Code: not 0 } ? $"{action.Result} ({action.Code})" : action.Result;
        var command = action.Message.Length == 0 ? action.Command : $"{action.Command}  # {action.Message}";

        // Cleaned again, because a stored page may have been edited.
        return [time, ModuleText.OneLine(action.Trigger), ModuleText.OneLine(result), ModuleText.OneLine(command)];
    }
}
