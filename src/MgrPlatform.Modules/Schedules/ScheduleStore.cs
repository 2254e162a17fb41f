using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Schedules;

/// <summary>
/// One schedule's keys in the monitors' store. The store has no compare-and-swap, so each manager writes a key of its own, named after an
/// epoch of the manager map in which it was active. The highest one counts: a late write of a replaced manager overwrites nothing.
/// </summary>
internal sealed class ScheduleStore(IClusterStore backend, string module, string schedule)
{
    public const string Prefix = "mgr/.schedules/";

    private const string PauseKey = "pause";

    /// <summary>Named <c>MODULE/SCHEDULE/EPOCH</c>.</summary>
    public static readonly RecordSet<ScheduleRecord> Runs = new(Prefix, ScheduleRecord.CurrentFormat, ScheduleJson.Default.ScheduleRecord)
    {
        Includes = static name => !IsPauseKey(Prefix + name),
        IsValid = static (_, record) => IsPlausible(record.Cursor),
        Fallback = "The schedule counts from now; remove the key with 'ceph config-key rm'",
        IsPurged = true,
    };

    /// <summary>Named <c>MODULE/SCHEDULE/pause</c>.</summary>
    public static readonly RecordSet<PauseRecord> Pauses = new(Prefix, PauseRecord.CurrentFormat, ScheduleJson.Default.PauseRecord)
    {
        Includes = static name => IsPauseKey(Prefix + name),
        IsValid = static (_, pause) => IsPlausible(pause.Since),
        Fallback = "The schedule is paused; run 'ceph module schedule resume'",
        IsPurged = true,
    };

    private readonly string _name = $"{module}/{schedule}/";
    private long _term;
    private Queue<long> _earlierTerms = [];

    /// <summary>A damaged key counts as a pause, so that it cannot start what an operator has stopped.</summary>
    public PauseRecord? Pause => Pauses.Find(backend.Store, _name + PauseKey) is { Exists: true } stored
        ? stored.Value ?? new PauseRecord(PauseRecord.CurrentFormat, IsPaused: true, default)
        : null;

    public static bool IsPauseKey(string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal) && key.EndsWith($"/{PauseKey}", StringComparison.Ordinal);

    /// <summary>From the manager's copy of the store, which may be a moment behind. Only for display.</summary>
    public ScheduleRecord? Peek() => Terms(backend.Store).Values.LastOrDefault();

    public Task SetPausedAsync(bool isPaused, DateTimeOffset now, CancellationToken cancellationToken) =>
        Pauses.PutAsync(backend, _name + PauseKey, new PauseRecord(PauseRecord.CurrentFormat, isPaused, now), cancellationToken);

    /// <returns>Null for a record that is missing or damaged, or has a later format. The schedule then counts from now.</returns>
    /// <exception cref="CommandException">This manager is not active.</exception>
    public async Task<ScheduleRecord?> LoadAsync(CancellationToken cancellationToken)
    {
        var terms = Terms(await backend.ReadStoreAsync(Prefix + _name, cancellationToken));
        var epoch = await backend.ConfirmActiveAsync(cancellationToken)
            ?? throw new CommandException(Errno.Stale, "this manager is no longer active");

        // Epochs start again when the keys are copied to another cluster.
        var highest = terms.Keys.LastOrDefault();
        _term = highest > epoch ? highest + 1 : epoch;
        _earlierTerms = new Queue<long>(terms.Keys.Where(term => term != _term));
        return terms.Values.LastOrDefault();
    }

    /// <returns>False when the record claims a run, and this manager has been replaced.</returns>
    public async Task<bool> SaveAsync(ScheduleRecord record, CancellationToken cancellationToken)
    {
        await Runs.PutAsync(backend, NameOf(_term), record, cancellationToken);
        if (record.IsRunning)
        {
            return await backend.ConfirmActiveAsync(cancellationToken) is not null;
        }

        while (_earlierTerms.TryDequeue(out var term))
        {
            await Runs.RemoveAsync(backend, NameOf(term), cancellationToken);
        }

        return true;
    }

    private string NameOf(long term) => _name + term.ToString(CultureInfo.InvariantCulture);

    private SortedDictionary<long, ScheduleRecord?> Terms(KeySnapshot keys)
    {
        SortedDictionary<long, ScheduleRecord?> terms = [];
        foreach (var (name, _) in keys.Below(Prefix + _name))
        {
            if (uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var term))
            {
                terms[term] = Runs.Find(keys, _name + name).Value;
            }
        }

        return terms;
    }

    /// <summary>Date arithmetic near the ends of the calendar would throw.</summary>
    private static bool IsPlausible(DateTimeOffset time) => time.Year is >= 1970 and < 2400;
}
