using MgrPlatform.Modules.Lifecycle;

namespace MgrPlatform.Modules;

/// <content>Getting to know the modules that are not enabled.</content>
public sealed partial class ModuleHost
{
    private Task _describing = Task.CompletedTask;

    /// <summary>Completes when the commands of all modules are known, enabled or not.</summary>
    public async Task WhenDescribedAsync(CancellationToken cancellationToken)
    {
        while (_context.Options.DescribesDisabled)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (_describing.IsCompleted && !_agents.Values.Any(static agent => agent.IsUnknown))
            {
                return;
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Begins when no module is coming up: they go first.</summary>
    private void DescribeDisabled()
    {
        if (_context.Options.DescribesDisabled && _describing.IsCompleted
            && !_agents.Values.Any(static agent => agent is { State: ModuleState.Starting, IsAttaching: false }))
        {
            ModuleAgent[] unknown = [.. _agents.Values.Where(static agent => agent.IsUnknown)];
            if (unknown.Length > 0)
            {
                _describing = DescribeAsync(unknown);
                _ = _describing.ContinueWith(
                    _ => SignalChange(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            }
        }
    }

    /// <summary>One after the other, and told as one change: the monitors are not asked to take a new list for each.</summary>
    private async Task DescribeAsync(ModuleAgent[] agents)
    {
        try
        {
            foreach (var agent in agents)
            {
                await agent.Runs.DescribeAsync(isUrgent: false, _stopping.Token);
            }

            _context.Commands.OfferCommands(agents);
            _health.MarkChanged();
            _wake.Writer.TryWrite(true);
        }
        catch (OperationCanceledException)
        {
            // The host stops.
        }
    }
}
