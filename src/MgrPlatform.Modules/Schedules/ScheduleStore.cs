using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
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

    private readonly string _prefix = $"{Prefix}{module}/{schedule}/";
    private long _term;
    private Queue<long> _earlierTerms = [];

    /// <summary>A damaged key counts as a pause, so that it cannot start what an operator has stopped.</summary>
    public PauseRecord? Pause => backend.Store.GetValueOrDefault(_prefix + PauseKey) is not { } json ? null
        : Read(json, ScheduleJson.Default.PauseRecord) is { Format: PauseRecord.CurrentFormat } pause && IsPlausible(pause.Since) ? pause
        : new PauseRecord(PauseRecord.CurrentFormat, IsPaused: true, default);

    public static bool IsPauseKey(string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal) && key.EndsWith($"/{PauseKey}", StringComparison.Ordinal);

    /// <summary>From the manager's copy of the store, which may be a moment behind. Only for display.</summary>
    public ScheduleRecord? Peek() => Newest(Terms(backend.Store));

    public Task SetPausedAsync(bool isPaused, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var json = JsonSerializer.Serialize(new PauseRecord(PauseRecord.CurrentFormat, isPaused, now), ScheduleJson.Default.PauseRecord);
        return backend.SetStoreAsync(_prefix + PauseKey, json, cancellationToken);
    }

    /// <returns>Null for a record that is missing or damaged, or has a later format. The schedule then counts from now.</returns>
    /// <exception cref="CommandException">This manager is not active.</exception>
    public async Task<ScheduleRecord?> LoadAsync(CancellationToken cancellationToken)
    {
        var terms = Terms(await backend.ReadStoreAsync(_prefix, cancellationToken));
        var epoch = await backend.ConfirmActiveAsync(cancellationToken)
            ?? throw new CommandException(Errno.Stale, "this manager is no longer active");

        // Epochs start again when the keys are copied to another cluster.
        var highest = terms.Keys.LastOrDefault();
        _term = highest > epoch ? highest + 1 : epoch;
        _earlierTerms = new Queue<long>(terms.Keys.Where(term => term != _term));
        return Newest(terms);
    }

    /// <returns>False when the record claims a run, and this manager has been replaced.</returns>
    public async Task<bool> SaveAsync(ScheduleRecord record, CancellationToken cancellationToken)
    {
        await backend.SetStoreAsync(KeyOf(_term), JsonSerializer.Serialize(record, ScheduleJson.Default.ScheduleRecord), cancellationToken);
        if (record.IsRunning)
        {
            return await backend.ConfirmActiveAsync(cancellationToken) is not null;
        }

        while (_earlierTerms.TryDequeue(out var term))
        {
            await backend.SetStoreAsync(KeyOf(term), null, cancellationToken);
        }

        return true;
    }

    private string KeyOf(long term) => _prefix + term.ToString(CultureInfo.InvariantCulture);

    private SortedDictionary<long, string> Terms(KeySnapshot keys)
    {
        SortedDictionary<long, string> terms = [];
        foreach (var (name, json) in keys.Below(_prefix))
        {
            if (uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var term))
            {
                terms[term] = json;
            }
        }

        return terms;
    }

    private static ScheduleRecord? Newest(SortedDictionary<long, string> terms) =>
        terms.Count > 0 && Read(terms.Values.Last(), ScheduleJson.Default.ScheduleRecord) is { Format: ScheduleRecord.CurrentFormat } record
            && IsPlausible(record.Cursor)
            ? record
            : null;

    /// <summary>Date arithmetic near the ends of the calendar would throw.</summary>
    private static bool IsPlausible(DateTimeOffset time) => time.Year is >= 1970 and < 2400;

    private static T? Read<T>(string json, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(json, type);
        }
        catch (JsonException)
        {
            return default;
        }
    }
}
