using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>Shares a preview between console tabs, so that planning for them takes at most a tenth of the time.</summary>
internal sealed class PreviewCache
{
    private const int LifetimePerCost = 9;

    private UsagePreview? _preview;
    private string? _jobTitle;
    private long _expiry;

    /// <param name="runners">The preview shows the first of them that has an unfinished job.</param>
    public async Task<UsagePreview> GetAsync(ModuleHost host, JobRunner[] runners, CancellationToken cancellationToken)
    {
        var (job, queue) = await FindJobAsync(host, runners, cancellationToken);
        var start = host.Time.GetTimestamp();
        if (_preview is null || start >= _expiry || job?.Title != _jobTitle)
        {
            var state = job is null ? null : JobRunner.StateOf(job);
            var view = await JobRunner.ReadAsync(host, state ?? new JobState(), cancellationToken);
            _preview = UsagePreview.Of(view, state, queue, cancellationToken);
            var end = host.Time.GetTimestamp();
            _expiry = end + (LifetimePerCost * (end - start));
            _jobTitle = job?.Title;
        }

        return _preview;
    }

    private static async Task<(Job? Job, MoveQueue? Queue)> FindJobAsync(
        ModuleHost host, JobRunner[] runners, CancellationToken cancellationToken)
    {
        foreach (var runner in runners)
        {
            if (await runner.FindUnfinishedAsync(host, cancellationToken) is { } job)
            {
                return (job, runner.Queue);
            }
        }

        return default;
    }
}
