namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>Counts a module's calls. A kind of job that declares a concurrency has its own slots, and all others share one.</summary>
internal sealed class JobSlots
{
    private const string Shared = "";

    private readonly IReadOnlyDictionary<string, int> _concurrency;
    private readonly Dictionary<string, int> _taken = new(StringComparer.Ordinal);

    public JobSlots(IReadOnlyDictionary<string, int> concurrency, IEnumerable<JobRecord> called)
    {
        _concurrency = concurrency;
        foreach (var job in called)
        {
            Take(job);
        }
    }

    public bool HasRoomFor(JobRecord job) => _taken.GetValueOrDefault(GroupOf(job)) < _concurrency.GetValueOrDefault(job.Name, 1);

    public void Take(JobRecord job) => _taken[GroupOf(job)] = _taken.GetValueOrDefault(GroupOf(job)) + 1;

    private string GroupOf(JobRecord job) => _concurrency.ContainsKey(job.Name) ? job.Name : Shared;
}
