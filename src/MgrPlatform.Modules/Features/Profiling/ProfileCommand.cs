using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Profiling;

/// <summary><c>module profile</c>. A profile is not a call in progress, so it never delays a reload or a failover.</summary>
internal sealed class ProfileCommand(HostEnvironment env, ModuleDirectory modules, ContainerMemory container) : IHostFeature
{
    private const long DefaultSeconds = 10;

    private static readonly TimeSpan StacksTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ResultTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PredecessorTimeout = TimeSpan.FromSeconds(2);

    public void Register(FeatureRegistry registry) => registry.AddCommands("module profile", ExecuteAsync);

    /// <summary>Null if the process also has other modules, so that its totals say nothing about this one.</summary>
    private static ProcessStat? StatOf(ModuleRun run) =>
        run.Runner is { IsShared: false, ProcessId: { } id } ? ProcessTable.Stat(id) : null;

    private async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var agent = modules.NamedBy(request);
        var kind = Enum.Parse<ProfileKind>($"{request.Command["kind"]}", ignoreCase: true);
        long? seconds = request.Command["seconds"] is JsonValue value && value.TryGetValue<long>(out var given) ? given : null;
        var isCollapsed = request.Command["collapsed"]?.GetValue<bool>() == true;
        if (kind == ProfileKind.Stacks && seconds is not null)
        {
            return CommandResult.Failure(Errno.Invalid, "--seconds applies only to 'cpu' and 'memory'; 'stacks' shows one moment");
        }

        // While a reload waits for a command, the stacks of the old run show why.
        if ((kind == ProfileKind.Stacks ? agent.NotifiedRun : agent.Current) is not { } run)
        {
            return CommandResult.Failure(UnavailableModule.Code(agent), UnavailableModule.Describe(agent));
        }

        await using var client = new ClientWatch(request, env.Time, cancellationToken);
        try
        {
            var report = await CollectAsync(agent, run, kind, TimeSpan.FromSeconds(seconds ?? DefaultSeconds), client.Token);
            return isCollapsed ? ProfileOutput.Collapsed(report)
                : CommandOutput.WantsJson(request) ? ProfileOutput.Json(report, request.Format)
                : ProfileOutput.Text(report);
        }
        catch (CommandException error)
        {
            return CommandResult.Failure(error.Errno, $"cannot profile module '{agent.Name}': {error.Message}");
        }
        catch (TimeoutException)
        {
            var advice = run.Runner.DumpStacks() ? $"; 'ceph module logs {agent.Name}' shows its stacks" : "";
            return CommandResult.Failure(
                Errno.TimedOut, $"the profiler of module '{agent.Name}' did not respond, probably because native code blocks it{advice}");
        }
        catch (OperationCanceledException) when (client.Token.IsCancellationRequested)
        {
            return CommandResult.Failure(Errno.Canceled, "the client cancelled the command");
        }
    }

    private async Task<ProfileReport> CollectAsync(
        ModuleAgent agent, ModuleRun run, ProfileKind kind, TimeSpan duration, CancellationToken cancellationToken)
    {
        var sampler = ProfileRules.SamplerOf(run.Runner, kind);
        var usedBytes = Math.Max(run.ResidentBytes, StatOf(run)?.ResidentBytes ?? 0); // A new run has not been measured yet.
        var budget = ProfileRules.MemoryBudget(run.Runner, kind, agent.Name, usedBytes, run.Limits.MemoryMib, container.ReadTightest());
        if (kind == ProfileKind.Stacks)
        {
            var stacks = await sampler.StacksAsync().WaitAsync(StacksTimeout, env.Time, cancellationToken);
            return new ProfileReport(agent.Name, kind, stacks) { Calls = [.. run.CallsInProgress] };
        }

        // A profile whose caller has just left needs a moment to stop.
        await sampler.Idle.WaitAsync(PredecessorTimeout, env.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        var before = StatOf(run);
        var started = env.Clock();
        using var stop = new CancellationTokenSource();
        try
        {
            var measuring = sampler.MeasureAsync(kind, duration, budget, env.Time, stop.Token);
            var subject = kind == ProfileKind.Cpu ? "CPU time" : "memory";
            agent.Log.Write(LogLevel.Information, ModuleLog.HostSource, $"profiling its {subject} for {duration.TotalSeconds:0} s");
            if (await Task.WhenAny(measuring, run.Closed).WaitAsync(duration + ResultTimeout, env.Time, cancellationToken) != measuring)
            {
                throw new CommandException(Errno.TryAgain, "it was reloaded or stopped during the profile; try again");
            }

            var after = StatOf(run);
            return new ProfileReport(agent.Name, kind, await measuring)
            {
                Elapsed = env.Clock() - started,
                ProcessCpuTime = after?.CpuTime - before?.CpuTime,
                ResidentBytes = after?.ResidentBytes,
            };
        }
        finally
        {
            await stop.CancelAsync();
        }
    }
}
