using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Background;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>The keys of one module's jobs in the monitors' store. It supports one operation at a time, beginning with a load.</summary>
internal sealed class JobStore(IClusterStore store, string module)
{
    public const string Prefix = "mgr/.jobs/";

    /// <summary>Named <c>MODULE/ID/EPOCH</c>.</summary>
    public static readonly RecordSet<JobRecord> Records = new(
        Prefix, JobRecord.BaseFormat, JobJson.Default.JobRecord, JobRecord.FailedFormat)
    {
        IsValid = static (name, job) => job.IsValid() && IdOf(name[(name.IndexOf('/', StringComparison.Ordinal) + 1)..]) == job.Id,
        Fallback = "The job does not run; to give it up, remove the key with 'ceph config-key rm {key}'",
        IsPurged = true,
    };

    private readonly Dictionary<string, TermRecord<JobRecord>> _records = new(StringComparer.Ordinal);
    private uint _epoch;
    private object? _stampOfKnownJobs;

    /// <summary>The manager's copy of the store has a job that was neither loaded nor saved here.</summary>
    public bool HasUnknownJobs
    {
        get
        {
            var keys = store.Store;
            var stamp = keys.StampBelow(Prefix);
            if (stamp != _stampOfKnownJobs && Ids(keys).Any(id => !_records.ContainsKey(id)))
            {
                return true;
            }

            _stampOfKnownJobs = stamp;
            return false;
        }
    }

    /// <summary>From the manager's copy of the store, which may be a moment behind. Only for display.</summary>
    public List<JobRecord> Peek() => Read(store.Store);

    /// <inheritdoc cref="Peek()"/>
    public JobRecord? Peek(string id) => RecordOf(id).Find(store.Store);

    public async Task<JobInput> ExecuteAsync(JobEffect.StoreOperation operation, CancellationToken cancellationToken)
    {
        return operation switch
        {
            JobEffect.Load => new JobInput.Loaded(await LoadAsync(cancellationToken)),
            JobEffect.Save save => await WhenSucceededAsync(SaveAsync(save.Job, cancellationToken)),
            JobEffect.Remove remove => await WhenSucceededAsync(RemoveAsync(remove.Job.Id, cancellationToken)),
            JobEffect.Confirm => await WhenSucceededAsync(TermRecord.RequireActiveAsync(store, cancellationToken)),
        };

        static async Task<JobInput> WhenSucceededAsync(Task work)
        {
            await work;
            return new JobInput.StoreSucceeded();
        }
    }

    public async Task<List<JobRecord>> LoadAsync(CancellationToken cancellationToken)
    {
        var copy = store.Store;
        var keys = await store.ReadStoreAsync($"{Prefix}{module}/", cancellationToken);
        _epoch = await TermRecord.RequireActiveAsync(store, cancellationToken);
        _records.Clear();
        foreach (var id in Ids(keys).Union(Ids(copy)))
        {
            TakeOver(id, keys);
        }

        return Read(keys);
    }

    public async Task SaveAsync(JobRecord job, CancellationToken cancellationToken)
    {
        var record = _records.GetValueOrDefault(job.Id) ?? TakeOver(job.Id, KeySnapshot.Empty);
        await record.PutAsync(job, cancellationToken);
        await TermRecord.RequireActiveAsync(store, cancellationToken);
        await record.RemoveEarlierTermsAsync(cancellationToken);
    }

    private async Task RemoveAsync(string id, CancellationToken cancellationToken)
    {
        await _records[id].RemoveEarlierTermsAsync(cancellationToken);
        await _records[id].PutAsync(null, cancellationToken);
        _records.Remove(id);
    }

    private static string IdOf(string idAndEpoch) => idAndEpoch[..Math.Max(0, idAndEpoch.LastIndexOf('/'))];

    private IEnumerable<string> Ids(KeySnapshot keys) => keys.Below($"{Prefix}{module}/").Select(static pair => IdOf(pair.Key)).Distinct();

    private List<JobRecord> Read(KeySnapshot keys) =>
        [.. Ids(keys).Select(id => RecordOf(id).Find(keys)).OfType<JobRecord>().OrderBy(static job => job.Number)];

    private TermRecord<JobRecord> RecordOf(string id) => new(store, Records, $"{module}/{id}/");

    private TermRecord<JobRecord> TakeOver(string id, KeySnapshot keys)
    {
        var record = _records[id] = RecordOf(id);
        record.TakeOver(keys, _epoch);
        return record;
    }
}
