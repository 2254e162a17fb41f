using System.Collections.Immutable;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Schedules;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Services;
using MgrPlatform.Modules.Storage;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules;

/// <summary>Passes the backend's events on to the modules that they concern. It runs on the backend's thread and never waits.</summary>
internal sealed partial class EventForwarder(HostContext context, Scheduler scheduler, Action onModulesChanged)
{
    public void Forward(BackendEvent happened)
    {
        try
        {
            Dispatch(happened);
        }
        catch (Exception error)
        {
            // All managers get the same events, so an exception that stopped this one would stop the standbys too.
            NotForwarded(context.Logger, error, happened.GetType().Name);
        }
    }

    private void Dispatch(BackendEvent happened)
    {
        switch (happened)
        {
            case BackendEvent.Notified notified:
                Notify(notified);
                break;
            case BackendEvent.OptionsChanged options:
                PushOptions(options.Keys);
                break;
            case BackendEvent.StoreChanged store:
                Push(PairChanges.Store, store.Keys, context.Backend.Store);
                PushOptions([.. store.Keys.Select(ModuleSecrets.OptionKeyOf).OfType<string>()]);
                if (store.Keys.Any(ScheduleStore.IsPauseKey))
                {
                    scheduler.Wake();
                }

                break;
            case BackendEvent.ModulesChanged:
                onModulesChanged();
                break;
            default:
                break;
        }
    }

    public void Notify(BackendEvent.Notified notified)
    {
        foreach (var agent in context.Modules())
        {
            agent.Notify(notified);
        }
    }

    private void PushOptions(ImmutableArray<string> keys)
    {
        if (!keys.IsEmpty)
        {
            context.Sandboxes.FollowOptions(context.Modules());
            Push(PairChanges.Options, keys, context.Secrets.Options);
            scheduler.Wake();
        }
    }

    private void Push(string method, ImmutableArray<string> keys, KeySnapshot pairs)
    {
        var parsed = keys.Select(static text => StoreKey.TryParse(text, out var key) ? key : (StoreKey?)null).OfType<StoreKey>();
        foreach (var module in parsed.GroupBy(static key => key.Owner))
        {
            if (context.FindModule(module.Key) is not { } agent)
            {
                continue;
            }

            if (method == PairChanges.Options && agent.State is ModuleState.Failed or ModuleState.Unsupported)
            {
                agent.Post(new ModuleInput.Reload()); // The old value may have been the reason.
            }

            agent.Runs.Push(method, module.Select(key => KeyValuePair.Create(key.Name, pairs.GetValueOrDefault(key.ToString()))));
        }
    }

    [LoggerMessage(EventId = 4090, Level = LogLevel.Error, Message = "Internal error while passing {Event} to the modules")]
    private static partial void NotForwarded(ILogger logger, Exception error, string @event);
}
