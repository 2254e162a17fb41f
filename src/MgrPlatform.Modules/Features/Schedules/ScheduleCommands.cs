using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Background;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>The commands <c>module schedule ls</c>, <c>run</c>, <c>pause</c> and <c>resume</c>.</summary>
internal sealed class ScheduleCommands(
    HostEnvironment env, ModuleDirectory modules, Scheduler scheduler, ActionCommands actions) : IHostFeature
{
    private const int MaxListedErrorLength = 100;

    private static readonly TimeSpan ResultTimeout = TimeSpan.FromSeconds(30);

    public void Register(FeatureRegistry registry) =>
        registry.AddCommands("module schedule", (request, token) => ExecuteAsync(modules.NamedOrAll(request), request, token));

    /// <param name="agents">The module that the command names, or all.</param>
    private async Task<CommandResult> ExecuteAsync(ModuleAgent[] agents, CommandRequest request, CancellationToken cancellationToken)
    {
        // A pause needs no scheduler, and keeps the schedule from stalling the next manager too.
        if (request.Prefix is ("module schedule ls" or "module schedule run") && scheduler.Stall is { } stall)
        {
            return CommandResult.Failure(Errno.TryAgain, stall);
        }

        if (request.Prefix == "module schedule ls")
        {
            return List(await scheduler.ListAsync(agents, cancellationToken), request.Format);
        }

        var (agent, name) = (agents[0], request.Command["schedule"]!.GetValue<string>());
        var names = agent.Declarations.All<ScheduleDeclaration>().Select(static schedule => schedule.Name).ToList();
        if (!names.Contains(name))
        {
            var hint = names.Count > 0 ? $"its schedules are: {string.Join(", ", names)}"
                : agent.Loaded is null ? "the module is not running"
                : "it declares none";
            return CommandResult.Failure(Errno.NotFound, $"module '{agent.Name}' has no schedule '{ModuleText.OneLine(name)}'; {hint}");
        }

        return request.Prefix == "module schedule run"
            ? await actions.NoteObservedAsync(agent, () => RunAsync(agent, name, cancellationToken))
            : await SetPausedAsync(agent, name, request.Prefix == "module schedule pause", cancellationToken);
    }

    private static CommandResult List(List<ScheduleStatus> schedules, string format)
    {
        if (StructuredOutput.IsStructured(format))
        {
            var json = new JsonArray([.. schedules.Select(ToJson)]);
            return new CommandResult(0, StructuredOutput.Render(writer => json.WriteTo(writer), format), "");
        }

        return CommandResult.Success(CommandOutput.Table([
            ["MODULE", "NAME", "SCHEDULE", "STATE", "LAST RUN", "TOOK", "NEXT RUN", "LAST ERROR"], .. schedules.Select(Row),
        ]));
    }

    private static JsonObject ToJson(ScheduleStatus status) => new()
    {
        ["module"] = status.Module,
        ["name"] = status.Declaration.Name,
        ["desc"] = status.Declaration.Description,
        ["schedule"] = status.Timing,
        ["state"] = status.State,
        ["waiting_for"] = status.WaitingFor,
        ["last_run"] = Time(status.Record?.LastStart),
        ["last_duration_s"] = status.Record?.DurationSeconds,
        ["last_error"] = status.Error,
        ["next_run"] = Time(status.NextRun),
    };

    private static string[] Row(ScheduleStatus status) =>
    [
        status.Module,
        status.Declaration.Name,
        status.Timing,
        status.WaitingFor is { } cause ? $"{status.State} (needs {cause})" : status.State,
        Time(status.Record?.LastStart) ?? "-",
        status.Record is { IsRunning: false, DurationSeconds: { } seconds } ? CellText.Duration(seconds) : "-",
        Time(status.NextRun) ?? "-",
        status.Error.Length > 0 ? ModuleText.Cut(status.Error, MaxListedErrorLength) : "-",
    ];

    private static string? Time(DateTimeOffset? time) => time is { } known ? CellText.Time(known) : null;

    private async Task<CommandResult> RunAsync(ModuleAgent agent, string name, CancellationToken cancellationToken)
    {
        var subject = $"the schedule '{name}' of module '{agent.Name}'";
        if (agent.Current is null)
        {
            return CommandResult.Failure(Errno.TryAgain, agent.WhyUnavailable());
        }

        if (await scheduler.RequestAsync(agent.Name, name) is not { } run)
        {
            return CommandResult.Failure(Errno.Busy, $"{subject} is already running");
        }

        Task waiting = run.WaitAsync(ResultTimeout, env.Time, cancellationToken);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!run.IsCompleted && await scheduler.WithdrawAsync(agent.Name, name, run))
        {
            return CommandResult.Failure(
                Errno.TimedOut,
                $"{subject} was not started, because the module, {StoreName.Of(env.Options)} or the OSD statistics were not ready; "
                    + "try again");
        }

        if (!run.IsCompleted)
        {
            return CommandResult.FromStatus($"{subject} is still running; see 'ceph module schedule ls {agent.Name}'");
        }

        return await run is { Length: > 0 } error
            ? CommandResult.Failure(Errno.InputOutput, $"{subject} failed: {error}; see 'ceph module logs {agent.Name}'")
            : CommandResult.FromStatus($"{subject} has run");
    }

    private async Task<CommandResult> SetPausedAsync(ModuleAgent agent, string name, bool isPaused, CancellationToken cancellationToken)
    {
        var subject = $"the schedule '{name}' of module '{agent.Name}'";
        var store = new ScheduleStore(env.Backend, agent.Name, name);
        if (store.Pause is { IsPaused: true } == isPaused)
        {
            return CommandResult.FromStatus($"{subject} is {(isPaused ? "already" : "not")} paused");
        }

        try
        {
            await store.SetPausedAsync(isPaused, env.WorkNow(), cancellationToken);
        }
        catch (ModuleCallException error)
        {
            return CommandResult.Failure(error.Errno, $"{subject} was not changed: {error.Message}");
        }

        scheduler.Wake();
        return CommandResult.FromStatus($"{(isPaused ? "paused" : "resumed")} {subject}");
    }
}
