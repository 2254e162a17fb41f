using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Storage;
using Change = System.Collections.Generic.KeyValuePair<string, string?>;
using Writes = System.Collections.Generic.Dictionary<string, string?>;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>
/// Turns changed keys into what each module's runs are sent. They get a whole transaction when its record appears, and not its keys one
/// by one. Thread-safe.
/// </summary>
internal sealed class StoreChanges
{
    private readonly Lock _lock = new();

    /// <summary>For each module with an unfinished transaction, the writes that its runs have got.</summary>
    private readonly Dictionary<string, Writes> _sent = new(StringComparer.Ordinal);

    /// <param name="store">The store after these changes.</param>
    public List<(string Module, List<Change> Changes)> Of(ImmutableArray<string> keys, KeySnapshot store)
    {
        lock (_lock)
        {
            var byModule = keys.Select(Parse).Where(static key => key.Module is not null).GroupBy(static key => key.Module!);
            return
            [
                .. from module in byModule
                select (module.Key, Find(module.Key, module.Select(static key => key.Name).OfType<string>(), store)),
            ];
        }
    }

    /// <summary>The record of a transaction counts as a key of its module that has no name.</summary>
    private static (string? Module, string? Name) Parse(string text)
    {
        if (text.StartsWith(TransactionRecord.Records.Prefix, StringComparison.Ordinal) && TransactionRecord.IsName(text))
        {
            return (text[TransactionRecord.Records.Prefix.Length..].Split('/')[0], null);
        }

        return StoreKey.TryParse(text, out var key) && !key.Owner.StartsWith('.') ? (key.Owner, key.Name) : default;
    }

    private List<Change> Find(string module, IEnumerable<string> names, KeySnapshot store)
    {
        var (before, pending) = (_sent.GetValueOrDefault(module), TransactionRecord.FindWrites(store, module));
        List<Change> changes = [];
        if (before != pending)
        {
            // The transaction comes first, so that it is in one notification.
            changes.AddRange(pending ?? []);

            // An operator may have changed a key while the finished transaction was hiding it.
            var hidden = (before ?? []).Where(write => write.Value != ValueOf(write.Key)).Select(static write => write.Key);
            names = names.Union(hidden);
            _sent.Remove(module);
            if (pending is not null)
            {
                _sent[module] = pending;
            }
        }

        changes.AddRange(names.Where(name => pending?.ContainsKey(name) != true).Select(name => new Change(name, ValueOf(name))));
        return changes;

        string? ValueOf(string name) => store.GetValueOrDefault(StoreKey.Of(module, name));
    }
}
