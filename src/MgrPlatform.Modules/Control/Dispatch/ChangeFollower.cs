using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>
/// A module's next run normally makes its <see cref="PendingChange"/>. This covers the modules that are not about to get one.
/// Owned by the host's loop.
/// </summary>
internal sealed class ChangeFollower(HostEnvironment env, ModuleDirectory modules, ModuleRegistry plugins, PendingChanges changes)
    : IHostFeature
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (string Change, TimeSpan At)> _tried = new(StringComparer.Ordinal);

    public void Register(FeatureRegistry registry)
    {
        registry.Records.Add(PendingChange.Records);
        registry.Records.Add(StoreCopyRecord.Records);
        registry.AddStep("pending changes", Follow);
        registry.AddCheck(CheckKind.Change, () =>
            from module in FindModules()
            let problem = PendingChange.Find(env.Backend.Store, module) is { } change ? changes.FindProblem(module, change) : null
            where problem is not null
            select $"Module '{module}' has an unfinished change: {problem}. It is retried automatically");
        registry.BeforeDrain.Add(changes.WhenIdleAsync);
    }

    private IEnumerable<string> FindModules() =>
        PendingChange.Records.Names(env.Backend.Store).Select(static name => name.Split('/')[0]).Distinct();

    private void Follow()
    {
        foreach (var module in plugins.IsStandby ? [] : FindModules())
        {
            if (PendingChange.Find(env.Backend.Store, module) is not { } change || changes.IsBusy(module)
                || (_tried.TryGetValue(module, out var last) && last.Change == change.Id && env.Clock() - last.At < RetryDelay))
            {
                continue;
            }

            // A run that starts from now on finds the change, and waits for it.
            var agent = modules.Find(module);
            if (agent is null || (agent.Runs.IsEmpty && agent.Writes.WhenDone.IsCompleted) || ChangesNothing(module, change))
            {
                _tried[module] = (change.Id, env.Clock());
                _ = changes.FinishAsync(module, found => found.Id == change.Id);
            }
            else if (agent is { Snapshot.IsLoading: false, Current: { IsOpen: true } run } && change.IsFor(run.Plugin))
            {
                _tried[module] = (change.Id, env.Clock());
                agent.Post(new ModuleInput.Reload());
            }
        }
    }

    /// <summary>An upgrade that is undone before its code has started leaves such a change.</summary>
    private bool ChangesNothing(string module, PendingChange change) => change.Data is null
        && (change.Options ?? []).All(option => env.Backend.Options.GetValueOrDefault(StoreKey.Of(module, option.Key)) == option.Value);
}
