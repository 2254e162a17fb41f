using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Settings;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>
/// A module's next write finishes an interrupted <see cref="TransactionRecord"/>. This covers the modules that write nothing.
/// Owned by the host's loop.
/// </summary>
internal sealed class TransactionFollower(HostEnvironment env, ModuleRegistry plugins, StoreWriter writer) : IHostFeature
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (Task<string?> Problem, TimeSpan At)> _attempts = new(StringComparer.Ordinal);

    public void Register(FeatureRegistry registry)
    {
        registry.Records.Add(TransactionRecord.Records);
        registry.AddStep("unfinished transactions", Follow);
        registry.AddCheck(CheckKind.Change, () =>
            from attempt in _attempts
            where attempt.Value.Problem is { IsCompletedSuccessfully: true, Result: not null }
            select $"Module '{attempt.Key}' has an unfinished transaction: {attempt.Value.Problem.Result}. It is retried automatically");
    }

    private void Follow()
    {
        var names = TransactionRecord.Records.Names(env.Backend.Store).Concat(TransactionRecord.PieceRecords.Names(env.Backend.Store));
        var unfinished = plugins.IsStandby ? [] : names.Select(static name => name.Split('/')[0]).ToHashSet();
        foreach (var finished in _attempts.Keys.Except(unfinished).ToList())
        {
            _attempts.Remove(finished);
        }

        foreach (var module in unfinished.Where(module => !writer.IsBusy(module)))
        {
            if (!_attempts.TryGetValue(module, out var last) || env.Clock() - last.At >= RetryDelay)
            {
                _attempts[module] = (FinishAsync(module), env.Clock());
            }
        }
    }

    private async Task<string?> FinishAsync(string module)
    {
        try
        {
            await writer.SettleAsync(module);
            return null;
        }
        catch (Exception error) when (error is CommandException or ModuleCallException or OperationCanceledException)
        {
            return error.Message;
        }
    }
}
