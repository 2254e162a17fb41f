using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>Subscribes a term to the monitors' maps and to option changes, and posts them to its loop.</summary>
internal sealed partial class TermSubscriptions(
    MonitorClient monitors,
    RunningOptions running,
    MonitorKeyStore keys,
    InputQueue<TermInput> inputs,
    ManagerOptions options,
    ILogger logger)
{
    private static readonly string[] OfStandby = ["fsmap", "servicemap", "kv:mgr/", "osdmap"];
    private static readonly string[] OfActive = ["mgrdigest", "log-info", "kv:device/"];

    private readonly TaskCompletionSource _hasMaps = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<string> _missing = [.. OfStandby];
    private IDisposable? _listening;

    public Task SubscribeAsStandbyAsync()
    {
        _listening = monitors.Listen(monitorEvent =>
        {
            keys.Apply(monitorEvent);
            inputs.Post(new TermInput.FromMonitor(monitorEvent));
        });
        keys.SetOptions(monitors.Maps.Config, isReplay: true);
        running.Changed += PostOptionsChanged;
        PostOptionsChanged();
        TermQueue.Replay(monitors.Maps, inputs);
        return SubscribeAsync(OfStandby);
    }

    public Task SubscribeAsActiveAsync() => SubscribeAsync(OfActive);

    /// <summary>Called by the loop when it has applied a subscription's data.</summary>
    public void MarkApplied(string subscription)
    {
        if (_missing.Remove(subscription) && _missing.Count == 0)
        {
            _hasMaps.TrySetResult();
        }
    }

    /// <summary>Waits a limited time for the first maps, and without a limit for the modules' keys.</summary>
    public async Task WaitForMapsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _hasMaps.Task.WaitAsync(options.MapTimeout, options.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            MapsLate(logger, options.MapTimeout.TotalSeconds);
        }

        await keys.Loaded.WaitAsync(cancellationToken);
    }

    public void StopFollowingOptions() => running.Changed -= PostOptionsChanged;

    public void StopListening() => _listening?.Dispose();

    public async Task UnsubscribeAsync()
    {
        foreach (var subscription in OfStandby.Concat(OfActive))
        {
            await monitors.UnsubscribeAsync(subscription);
        }
    }

    private async Task SubscribeAsync(string[] subscriptions)
    {
        foreach (var subscription in subscriptions)
        {
            await monitors.SubscribeAsync(subscription);
        }
    }

    private void PostOptionsChanged() => inputs.Post(new TermInput.OptionsChanged());

    [LoggerMessage(
        EventId = 3302,
        Level = LogLevel.Warning,
        Message = "Not all initial maps arrived within {Seconds} s; starting modules without them")]
    private static partial void MapsLate(ILogger logger, double seconds);
}
