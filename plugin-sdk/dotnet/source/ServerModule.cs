using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins;

/// <summary>The life cycle of a module that runs an HTTP server, and keeps it available during a reload.</summary>
public abstract class ServerModule : MgrModule
{
    private TaskCompletionSource _settingsChanged = NewSignal();
    private volatile bool _isLastRun;

    /// <summary>No run follows that clients could reconnect to, so waiting for their next requests would only delay the stop.</summary>
    private protected bool IsLastRun => _isLastRun;

    /// <summary>Completes at the next change of the options. Get it before you read them.</summary>
    private protected Task SettingsChanged => Volatile.Read(ref _settingsChanged).Task;

    private protected LastCertificate LastCertificate { get; } = new();

    /// <inheritdoc/>
    protected override Task ConfigChangedAsync(CancellationToken cancellationToken)
    {
        Interlocked.Exchange(ref _settingsChanged, NewSignal()).TrySetResult();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override Task ShutdownAsync(ShutdownReason reason, CancellationToken cancellationToken)
    {
        _isLastRun = reason != ShutdownReason.Reload;
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override Task<JsonNode?> ExportStateAsync(CancellationToken cancellationToken) => Task.FromResult(LastCertificate.Export());

    /// <inheritdoc/>
    protected override Task ImportStateAsync(JsonNode state, CancellationToken cancellationToken)
    {
        LastCertificate.Import(state);
        return Task.CompletedTask;
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
