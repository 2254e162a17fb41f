using System.Globalization;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Background;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>One schedule's keys in the monitors' store.</summary>
internal sealed class ScheduleStore(IClusterStore backend, string module, string schedule)
{
    public const string Prefix = "mgr/.schedules/";

    private const string PauseKey = "pause";

    /// <summary>Named <c>MODULE/SCHEDULE/EPOCH</c>.</summary>
    public static readonly RecordSet<ScheduleRecord> Runs = new(Prefix, ScheduleRecord.CurrentFormat, ScheduleJson.Default.ScheduleRecord)
    {
        Includes = static name => !IsPauseKey(Prefix + name),
        IsValid = static (_, record) => TermRecord.IsPlausible(record.Cursor),
        Fallback = "The schedule counts from now; remove the key with 'ceph config-key rm {key}'",
        IsPurged = true,
    };

    /// <summary>Named <c>MODULE/SCHEDULE/pause</c>.</summary>
    public static readonly RecordSet<PauseRecord> Pauses = new(Prefix, PauseRecord.CurrentFormat, ScheduleJson.Default.PauseRecord)
    {
        Includes = static name => IsPauseKey(Prefix + name),
        IsValid = static (_, pause) => TermRecord.IsPlausible(pause.Since),
        Fallback = "The schedule is paused; run 'ceph module schedule resume {module} {item}'",
        IsPurged = true,
    };

    private readonly string _name = $"{module}/{schedule}/";
    private readonly TermRecord<ScheduleRecord> _runs = new(backend, Runs, $"{module}/{schedule}/");

    /// <summary>A damaged key counts as a pause, so that it cannot start what an operator has stopped.</summary>
    public PauseRecord? Pause => Pauses.Find(backend.Store, _name + PauseKey) is { Exists: true } stored
        ? stored.Value ?? new PauseRecord(PauseRecord.CurrentFormat, IsPaused: true, default)
        : null;

    public static bool IsRunKey(string key) => key.StartsWith(Prefix, StringComparison.Ordinal)
        && uint.TryParse(key.AsSpan(key.LastIndexOf('/') + 1), NumberStyles.None, CultureInfo.InvariantCulture, out _);

    public static bool IsPauseKey(string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal) && key.EndsWith($"/{PauseKey}", StringComparison.Ordinal);

    /// <summary>From the manager's copy of the store, which may be a moment behind. Only for display.</summary>
    public ScheduleRecord? Peek() => _runs.Find(backend.Store);

    public Task SetPausedAsync(bool isPaused, DateTimeOffset now, CancellationToken cancellationToken) =>
        Pauses.PutAsync(backend, _name + PauseKey, new PauseRecord(PauseRecord.CurrentFormat, isPaused, now), cancellationToken);

    /// <returns>Null for a record that is missing or damaged, or has a later format. The schedule then counts from now.</returns>
    /// <exception cref="Commands.CommandException">This manager is not active.</exception>
    public async Task<ScheduleRecord?> LoadAsync(CancellationToken cancellationToken)
    {
        var keys = await backend.ReadStoreAsync(Prefix + _name, cancellationToken);
        _runs.TakeOver(keys, await TermRecord.RequireActiveAsync(backend, cancellationToken));
        return _runs.Find(keys);
    }

    /// <returns>False when the record claims a run, and this manager has been replaced.</returns>
    public async Task<bool> SaveAsync(ScheduleRecord record, CancellationToken cancellationToken)
    {
        await _runs.PutAsync(record, cancellationToken);
        if (record.IsRunning)
        {
            return await backend.ConfirmActiveAsync(cancellationToken) is not null;
        }

        await _runs.RemoveEarlierTermsAsync(cancellationToken);
        return true;
    }
}
