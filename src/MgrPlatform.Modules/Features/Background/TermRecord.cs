using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Features.Background;

/// <summary>What the users of <see cref="TermRecord{T}"/> have in common.</summary>
internal static class TermRecord
{
    /// <returns>An epoch of the manager map in which this manager is active.</returns>
    /// <exception cref="CommandException">This manager is not active.</exception>
    public static async Task<uint> RequireActiveAsync(IClusterStore store, CancellationToken cancellationToken) =>
        await store.ConfirmActiveAsync(cancellationToken) ?? throw new CommandException(Errno.Stale, "this manager is no longer active");

    /// <summary>Date arithmetic near the ends of the calendar would throw.</summary>
    public static bool IsPlausible(DateTimeOffset time) => time.Year is >= 1970 and < 2400;
}

/// <summary>
/// A record that passes from manager to manager. The store has no compare-and-swap, so each manager writes its own key, named after an
/// epoch of the manager map in which it was active. The highest one counts: a late write of a replaced manager overwrites nothing.
/// </summary>
/// <param name="name">Ends with a slash. The epoch follows it.</param>
internal sealed class TermRecord<T>(IClusterStore store, RecordSet<T> records, string name)
    where T : class
{
    private long _term;
    private Queue<long> _earlierTerms = [];

    /// <returns>Null if the record is missing or unreadable.</returns>
    public T? Find(KeySnapshot keys) => Terms(keys) is [.., var highest] ? records.Find(keys, NameOf(highest)).Value : null;

    /// <summary>Chooses this manager's key. Call it before the first write, with keys that were read from the monitors.</summary>
    public void TakeOver(KeySnapshot keys, uint epoch)
    {
        // Epochs start again when the keys are copied to another cluster.
        var terms = Terms(keys);
        var highest = terms.LastOrDefault();
        _term = highest > epoch ? highest + 1 : epoch;
        _earlierTerms = new Queue<long>(terms.Where(term => term != _term));
    }

    public Task PutAsync(T? record, CancellationToken cancellationToken) =>
        records.PutAsync(store, NameOf(_term), record, cancellationToken);

    /// <summary>Oldest first, so that an interruption cannot bring an older version back.</summary>
    public async Task RemoveEarlierTermsAsync(CancellationToken cancellationToken)
    {
        while (_earlierTerms.TryDequeue(out var term))
        {
            await records.RemoveAsync(store, NameOf(term), cancellationToken);
        }
    }

    private string NameOf(long term) => name + term.ToString(CultureInfo.InvariantCulture);

    private List<long> Terms(KeySnapshot keys)
    {
        List<long> terms = [];
        foreach (var (rest, _) in keys.Below(records.Prefix + name))
        {
            if (uint.TryParse(rest, NumberStyles.None, CultureInfo.InvariantCulture, out var term))
            {
                terms.Add(term);
            }
        }

        terms.Sort();
        return terms;
    }
}
