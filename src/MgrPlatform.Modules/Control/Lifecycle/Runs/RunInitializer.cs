using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>Gives a module's runners their options and store in <c>initialize</c>, and every later change. Thread-safe.</summary>
internal sealed class RunInitializer(ModuleAgent agent, HostEnvironment env, AgentFactory shared)
{
    // A change that is pushed while a run's 'initialize' is being written must not be sent ahead of it: the runner would ignore it.
    private readonly Lock _pushOrder = new();
    private readonly List<(IRunner Runner, Plugin Plugin, OptionTable? Options)> _runners = [];
    private ImmutableList<IRunner> _loading = [];

    /// <summary>The runners that have not responded to <c>initialize</c> yet.</summary>
    public ImmutableList<IRunner> Loading => Volatile.Read(ref _loading);

    public void Push(string method, IEnumerable<KeyValuePair<string, string?>> changes)
    {
        lock (_pushOrder)
        {
            foreach (var (runner, plugin, options) in _runners.ToArray())
            {
                HashSet<string> withheld = [];
                if (method == PairChanges.Options)
                {
                    withheld.UnionWith(shared.Sandboxes.FindUngrantedOptions(runner.Confinement));
                    withheld.UnionWith(agent.FindKeptOptions(plugin).Select(static option => option.Key));
                }

                PairChanges.Send(runner, method, changes.Where(change => !withheld.Contains(change.Key)), options);
            }
        }
    }

    public void Forget(IRunner runner)
    {
        lock (_pushOrder)
        {
            _runners.RemoveAll(entry => entry.Runner == runner);
        }
    }

    /// <summary>The runner gets changes until <see cref="Forget"/>, also if this throws.</summary>
    public async Task<ModuleDeclarations> InitializeAsync(
        IRunner runner, RunnerStart start, RunPurpose purpose, CancellationToken cancellationToken)
    {
        var limit = start.Attach || start.UsesDebugger ? Timeout.InfiniteTimeSpan : start.Plugin.Limits.StartTimeout;
        using var timeout = new CancellationTokenSource(limit, env.Time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        cancellationToken.ThrowIfCancellationRequested();
        ImmutableInterlocked.Update(ref _loading, runners => runners.Add(runner));
        try
        {
            RunnerCall call;
            lock (_pushOrder)
            {
                _runners.Add((runner, start.Plugin, null));
                IEnumerable<KeyValuePair<string, string>> remaining = [];
                var options = agent.OptionsFor(start.Plugin);
                var store = agent.TrialStore ?? TransactionRecord.ApplyTo(env.Backend.Store, agent.Name);
                call = runner.Begin(
                    "initialize", writer => remaining = shared.Launcher.WriteInitialize(writer, start, runner, purpose, options, store));
                PairChanges.Send(runner, PairChanges.Store, remaining!);
            }

            var declared = await call.WaitAsync(deadline.Token);
            var declarations = DeclarationReader.Read(declared, shared.Features.Sections);
            start.Warnings.AddRange(runner.TakesStreams ? [] : JsonBodies.FindStreamedRoutes(declared));
            if (purpose != RunPurpose.Standby && declarations.CanRun
                && PageRules.FindMismatch(start.Plugin.Manifest?.Pages ?? [], declarations.Commands) is { } mismatch)
            {
                throw new RunnerStartException(mismatch, isPermanent: true);
            }

            // Otherwise a misspelled step, or a manifest that is saved before the code, would mark old data as converted.
            if (purpose != RunPurpose.Standby && declarations is { CanRun: true, MigratesStore: false }
                && start.Plugin.Manifest is { StoreVersion: > 1 and var version })
            {
                throw new RunnerStartException(
                    $"it has store_version {version}, but no migration step; add migrate_store (Python), migrateStore (JavaScript) "
                        + "or MigrateStoreAsync (.NET), which may be empty",
                    isPermanent: true);
            }

            if (purpose != RunPurpose.Describe && !start.Plugin.IsCephPlugin)
            {
                CheckOptions(runner, start.Plugin, new OptionTable(agent.Name, declarations.Options));
            }

            var isPartial = purpose == RunPurpose.Standby && start.Plugin.ServesStandby;
            return declarations with
            {
                Reason = agent.Secrets.Apply(declarations.Reason),
                Json = isPartial ? [] : declarations.Json,
                Warnings = [.. start.Warnings, .. declarations.Warnings.Select(warning => agent.Secrets.Apply(warning))],
                Notes = [.. start.Notes.Concat(declarations.Notes).Select(note => agent.Secrets.Apply(note))],
                CompilerWarnings = [.. start.CompilerWarnings],
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            await new StackLog(runner, agent.Log, env.Time).WriteBeforeKillAsync("loading timed out");
            throw new RunnerStartException($"it did not finish loading within {limit.TotalSeconds:0} s") { IsTimeout = true };
        }
        catch (ModuleCallException error)
        {
            if (error.Traceback is { Length: > 0 } traceback)
            {
                agent.Log.Write(purpose == RunPurpose.Describe ? LogLevel.Debug : LogLevel.Error, ModuleLog.LoadSource, traceback);
                if (purpose == RunPurpose.Active && agent is { Current: null, IsStandby: false })
                {
                    shared.Features.Crashed?.Invoke(agent.Name, "load", agent.Secrets.Apply(traceback));
                }
            }

            var causes = string.Join("; ", [error.Message, .. start.Warnings, .. start.Notes]);
            throw new RunnerStartException(agent.Secrets.Apply(causes), isPermanent: true);
        }
        catch (FormatException error)
        {
            throw new RunnerStartException($"its declarations are invalid: {error.Message}", isPermanent: true);
        }
        catch (RpcException)
        {
            var reason = agent.Secrets.Apply(await runner.Ended);
            throw new RunnerStartException($"it exited while loading: {reason}");
        }
        finally
        {
            ImmutableInterlocked.Update(ref _loading, runners => runners.Remove(runner));
        }
    }

    /// <summary>Only the declarations show which values are invalid, so the runner gets those values again, marked as such.</summary>
    private void CheckOptions(IRunner runner, Plugin plugin, OptionTable table)
    {
        lock (_pushOrder)
        {
            _runners[_runners.FindIndex(entry => entry.Runner == runner)] = (runner, plugin, table);
            var stored = agent.OptionsFor(plugin);
            var invalid = InvalidOption.FindAll(table, agent.Name, stored, env.Backend.Identity.ManagerId)
                .Select(option => new KeyValuePair<string, string?>(option.Name, stored[option.Key]));
            PairChanges.Send(runner, PairChanges.Options, invalid, table);
        }
    }
}
