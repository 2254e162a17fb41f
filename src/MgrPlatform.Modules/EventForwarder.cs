using System.Collections.Immutable;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Schedules;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Services;

namespace MgrPlatform.Modules;

/// <summary>Passes the backend's events on to the modules that they concern. It runs on the backend's thread and never waits.</summary>
internal sealed class EventForwarder(HostContext context, Scheduler scheduler, Action onModulesChanged)
{
    public void Forward(BackendEvent happened)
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
                Push("store", store.Keys, context.Backend.Store);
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
            Push("options", keys, context.Secrets.Options);
            scheduler.Wake();
        }
    }

    private void Push(string method, ImmutableArray<string> keys, ImmutableSortedDictionary<string, string> pairs)
    {
        foreach (var module in keys.Where(key => key.StartsWith("mgr/", StringComparison.Ordinal)).GroupBy(key => key.Split('/')[1]))
        {
            if (context.FindModule(module.Key) is not { } agent)
            {
                continue;
            }

            if (method == "options" && agent.State is ModuleState.Failed or ModuleState.Unsupported)
            {
                agent.Post(new ModuleInput.Reload()); // The old value may have been the reason.
            }

            agent.Runs.Push(method, writer => PairChanges.Write(writer, method, module, pairs));
        }
    }
}
