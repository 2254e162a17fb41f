using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.DotNet;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>Finds out what a module declares and whether it would run, with a brief load outside its life cycle.</summary>
internal sealed class ModuleDescriber(ModuleAgent agent, HostEnvironment env, AgentFactory shared)
{
    /// <summary>Why this machine cannot load the plugin, such as a missing interpreter; null if it can.</summary>
    public string? FindObstacle(Plugin plugin)
    {
        var start = DescribingStart(plugin);
        try
        {
            return shared.Launcher.RuntimeFor(start).FindObstacle(start);
        }
        catch (RunnerStartException error)
        {
            return error.Message;
        }
    }

    /// <summary>Loads the module for a moment. One that does not load declares nothing, and the monitors refuse to enable it.</summary>
    /// <param name="isUrgent">A caller is waiting for the result.</param>
    /// <returns>Why it would not run; null when it would.</returns>
    public async Task<string?> DescribeAsync(bool isUrgent, CancellationToken cancellationToken)
    {
        if (agent.Plugin is not { } plugin)
        {
            return "its folder no longer exists";
        }

        await shared.Launcher.DescribeGate.WaitAsync(cancellationToken);
        if (!isUrgent && agent is { IsUnknown: false, IsUnverified: false })
        {
            shared.Launcher.DescribeGate.Release(); // It was inspected or enabled during that wait.
            return agent.KnownProblem is { Length: > 0 } known ? known : null;
        }

        ModuleDeclarations? declarations = null; // Remains null if a later attempt may succeed.
        string? problem = null;
        try
        {
            if (!isUrgent && PluginBuilds.FindUnbuiltProject(plugin) is not null)
            {
                declarations = agent.Declarations; // A build costs too much for a module that may never be enabled.
                return null;
            }

            // Code can read its data directory as soon as it is imported.
            if (await shared.Purged.DeleteAsync(agent.Name).WaitAsync(cancellationToken) is { } leftover)
            {
                throw new RunnerStartException(leftover);
            }

            var confinement = shared.Sandboxes.Plan(plugin, agent.OptionsFor(plugin), agent.Log, agent.Account);
            var start = DescribingStart(plugin) with { Confinement = confinement };
            var runtime = shared.Launcher.RuntimeFor(start);
            if (runtime.FindObstacle(start) is { } obstacle)
            {
                declarations = ModuleDeclarations.None;
                return problem = ModuleText.OneLine(obstacle);
            }

            await using var runner = await runtime.StartAsync(start, cancellationToken);
            if (!isUrgent && !agent.IsUnknown)
            {
                // Commands wait for an unknown module, but nothing waits while stored declarations are verified.
                Posix.Defer(runner.ProcessId!.Value);
            }

            try
            {
                declarations = await agent.Runs.Initializer.InitializeAsync(runner, start, RunPurpose.Describe, cancellationToken);
                return problem = declarations.CanRun ? null : declarations.Reason;
            }
            finally
            {
                agent.Runs.Initializer.Forget(runner);
                runner.Kill("it has declared itself"); // It gets no 'shutdown', so disposing it would wait for an exit that never comes.
            }
        }
        catch (Exception error) when (error is RunnerStartException or IOException or UnauthorizedAccessException)
        {
            agent.Log.Write(LogLevel.Debug, "host", $"the module is disabled, and would fail to load if enabled: {error.Message}");
            if (error is RunnerStartException { IsPermanent: true })
            {
                declarations = ModuleDeclarations.None with { CanRun = false, Reason = error.Message };
            }

            return problem = ModuleText.OneLine(error.Message);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return agent.Runs.ReportInternalError(error);
        }
        finally
        {
            agent.Remember(declarations is null
                ? ModuleDescription.AfterFailure(agent.Description, plugin.Stamp, problem ?? "", env.Clock())
                : new ModuleDescription(plugin.Stamp, declarations, problem ?? ""));
            shared.Features.RunEnded?.Invoke(agent.Name, RunnerStart.DescribingRun);
            shared.Launcher.DescribeGate.Release();
        }
    }

    private RunnerStart DescribingStart(Plugin plugin) =>
        new(plugin, RunnerStart.DescribingRun, new ModuleCalls(shared.Features, agent, plugin, RunnerStart.DescribingRun), agent.Log)
        {
            CurrentLimits = () => agent.LimitsOf(plugin, agent.Declarations),
        };
}
