using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Secrets;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>Passes the backend's events on to the modules that they concern. It runs on the backend's thread and never waits.</summary>
internal sealed partial class EventForwarder(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleSecrets secrets, HostSignals signals)
{
    private readonly StoreChanges _storeChanges = new();

    public void Forward(BackendEvent happened)
    {
        try
        {
            Dispatch(happened);
        }
        catch (Exception error)
        {
            // All managers get the same events, so an exception that stopped this one would stop the standbys too.
            NotForwarded(env.Logger, error, happened.GetType().Name);
        }
    }

    private void Dispatch(BackendEvent happened)
    {
        Action action = happened switch
        {
            BackendEvent.Notified notified => () => modules.Notify(notified),
            BackendEvent.OptionsChanged options => () => OnOptionsChanged(options),
            BackendEvent.StoreChanged store => () => OnStoreChanged(store),
            BackendEvent.ModulesChanged => () => signals.Wake(),
        };
        action();
    }

    private void OnOptionsChanged(BackendEvent.OptionsChanged options)
    {
        PushOptions(options.Keys);
        signals.KeepPolling();
    }

    private void OnStoreChanged(BackendEvent.StoreChanged store)
    {
        PushStore(store.Keys);
        PushOptions([.. store.Keys.Select(ModuleSecrets.OptionKeyOf).OfType<string>()]);
        features.StoreChanged?.Invoke(store.Keys);
        signals.KeepPolling();
    }

    private void PushStore(ImmutableArray<string> keys)
    {
        foreach (var (module, changes) in _storeChanges.Of(keys, env.Backend.Store))
        {
            modules.Find(module)?.Runs.Initializer.Push(PairChanges.Store, changes);
        }
    }

    private void PushOptions(ImmutableArray<string> keys)
    {
        if (keys.IsEmpty)
        {
            return;
        }

        features.OptionsChanged?.Invoke();
        var options = secrets.GetOptions();
        var parsed = keys.Select(static text => StoreKey.TryParse(text, out var key) ? key : (StoreKey?)null).OfType<StoreKey>();
        foreach (var module in parsed.GroupBy(static key => key.Owner))
        {
            if (modules.Find(module.Key) is not { } agent)
            {
                continue;
            }

            var reloadProblem = agent.Snapshot.ReloadProblem;
            if (agent.State is ModuleState.Failed or ModuleState.Unsupported
                || module.Any(key => reloadProblem.Contains($"the option {key} ", StringComparison.Ordinal)))
            {
                agent.Post(new ModuleInput.Reload()); // The old value may have been the reason.
            }

            var changes = module.Select(key => KeyValuePair.Create(key.Name, options.GetValueOrDefault(key.ToString())));
            agent.Runs.Initializer.Push(PairChanges.Options, changes);
        }
    }

    [LoggerMessage(EventId = 4090, Level = LogLevel.Error, Message = "Internal error while passing {Event} to the modules")]
    private static partial void NotForwarded(ILogger logger, Exception error, string @event);
}
