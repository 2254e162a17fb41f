using System.Globalization;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>What each OSD reported about itself when it booted. It is committed with the OSD map.</summary>
internal sealed class OsdMetadataStore(IMonitorStore store)
{
    public const string Prefix = "osd_metadata";

    // A null value removes the OSD's entry.
    private readonly SortedDictionary<int, IReadOnlyDictionary<string, string>?> _pending = [];

    // Cached, because a health check may read the release of every OSD in every epoch.
    private readonly Dictionary<int, Release?> _releases = [];

    /// <summary>The committed metadata of all OSDs, ordered by ID. It is read now and decoded when it is enumerated.</summary>
    public IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> All() => store.Read(Prefix).ToList()
        .Select(static entry => (Osd: ParseId(entry.Key), entry.Key, entry.Value))
        .Where(static entry => entry.Osd is not null)
        .OrderBy(static entry => entry.Osd)
        .Select(static entry => KeyValuePair.Create<string, IReadOnlyDictionary<string, string>>(
            entry.Key, Decode(entry.Key, entry.Value)));

    /// <summary>The committed metadata; null if the OSD never booted.</summary>
    public IReadOnlyDictionary<string, string>? Find(int osd) => store.Get(Prefix, Key(osd)) is { } bytes ? Decode(Key(osd), bytes) : null;

    /// <summary>The metadata that the OSD has in the next epoch.</summary>
    public IReadOnlyDictionary<string, string>? FindPending(int osd) => _pending.TryGetValue(osd, out var pending) ? pending : Find(osd);

    /// <summary>Returns an OSD's release, including pending metadata, or null if it is unknown.</summary>
    public Release? ReleaseOf(int osd)
    {
        if (_pending.GetValueOrDefault(osd) is { } pending)
        {
            return OsdReleases.Of(pending);
        }

        if (!_releases.TryGetValue(osd, out var release))
        {
            _releases[osd] = release = OsdReleases.Of(Find(osd));
        }

        return release;
    }

    public void Set(int osd, IReadOnlyDictionary<string, string> metadata) => _pending[osd] = metadata;

    public void Remove(int osd) => _pending[osd] = null;

    public void CreatePending() => _pending.Clear();

    /// <param name="keys">The keys that the commit changed; null if any key may have changed.</param>
    public void OnCommitted(IEnumerable<string>? keys)
    {
        if (keys is null)
        {
            _releases.Clear();
            return;
        }

        foreach (var osd in keys.Select(ParseId).OfType<int>())
        {
            _releases.Remove(osd);
        }
    }

    public void Encode(MonitorTransaction transaction)
    {
        var writer = new WireWriter();
        foreach (var (osd, metadata) in _pending)
        {
            if (metadata is null)
            {
                transaction.Erase(Prefix, Key(osd));
                continue;
            }

            writer.Clear();
            writer.WriteMap(metadata.SortedByKey(), Codecs.String, Codecs.String);
            transaction.Put(Prefix, Key(osd), writer.ToArray());
        }
    }

    private static string Key(int osd) => MonitorTransaction.Version((ulong)osd);

    private static int? ParseId(string key) => int.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out var osd) ? osd : null;

    private static EncodedTextDictionary Decode(string key, byte[] bytes) =>
        StoreReading.Decode(Prefix, key, bytes, (ref _) => EncodedTextDictionary.Of(bytes));
}
