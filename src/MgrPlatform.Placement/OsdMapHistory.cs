using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement;

/// <summary>
/// The recent OSD maps, reduced to what placement needs. Modules hold on to maps: <c>progress</c> compares two epochs, and a
/// <c>balancer</c> plan keeps the epoch that it was made for. One loop adds maps, and any thread reads.
/// </summary>
/// <param name="memoryLimit">In bytes, estimated. It does not apply to the newest <see cref="MinEpochs"/> maps.</param>
public sealed class OsdMapHistory(long memoryLimit = 128 << 20)
{
    public const int MinEpochs = 32;
    public const int MaxEpochs = 500;

    // Rough sizes of a dictionary's entry with its value, and of a CRUSH item with its name and its compiled form.
    private const int EntryBytes = 100;
    private const int CrushItemBytes = 250;

    private volatile Entry[] _newestFirst = [];
    private volatile OsdMap? _complete;

    public OsdMap? Newest => _newestFirst is [var newest, ..] ? newest.Map : null;

    /// <summary>The newest map with nothing left out.</summary>
    public OsdMap? Complete => _complete;

    public OsdMap? Oldest => _newestFirst is [.., var oldest] ? oldest.Map : null;

    public OsdMap? Find(long epoch) => Array.Find(_newestFirst, entry => entry.Map.Epoch == epoch)?.Map;

    public void Add(OsdMap map)
    {
        var entries = _newestFirst;
        var last = Newest?.Client ?? new OsdMapClientPart();
        var client = map.Client with
        {
            ClientAddresses = [],
            OsdStates = Shared(last.OsdStates, map.Client.OsdStates),
            OsdWeights = Shared(last.OsdWeights, map.Client.OsdWeights),
            PrimaryAffinity = Shared(last.PrimaryAffinity, map.Client.PrimaryAffinity),
        };
        var daemons = new OsdMapDaemonPart
        {
            Uuids = Shared(Newest?.Daemons.Uuids ?? [], map.Daemons.Uuids),
            NearFullRatio = map.Daemons.NearFullRatio,
            BackfillFullRatio = map.Daemons.BackfillFullRatio,
            FullRatio = map.Daemons.FullRatio,
            Stretch = map.Daemons.Stretch,
        };
        var added = new Entry(new OsdMap(client, daemons, map.Crc), AddedBytes(last, client));
        var bytes = added.Bytes;
        var kept = 0;
        while (kept < Math.Min(entries.Length, MaxEpochs - 1))
        {
            bytes += entries[kept].Bytes;
            if (bytes > memoryLimit && kept >= MinEpochs - 1)
            {
                break;
            }

            kept++;
        }

        _newestFirst = [added, .. entries.AsSpan(0, kept)];
        _complete = map;
    }

    private static IReadOnlyList<T> Shared<T>(IReadOnlyList<T> last, IReadOnlyList<T> next) => last.SequenceEqual(next) ? last : next;

    // An incremental leaves the parts that it does not change as the same objects.
    private static long AddedBytes(OsdMapClientPart last, OsdMapClientPart next) =>
        (ReferenceEquals(last.Crush, next.Crush) ? 0 : (long)CrushItemBytes * (next.Crush?.ItemNames.Count ?? 0))
        + AddedBytes(last.OsdStates, next.OsdStates, sizeof(uint))
        + AddedBytes(last.OsdWeights, next.OsdWeights, sizeof(uint))
        + AddedBytes(last.PrimaryAffinity, next.PrimaryAffinity, sizeof(uint))
        + AddedBytes(last.Pools, next.Pools, EntryBytes)
        + AddedBytes(last.PgTemp, next.PgTemp, EntryBytes)
        + AddedBytes(last.PrimaryTemp, next.PrimaryTemp, EntryBytes)
        + AddedBytes(last.PgUpmap, next.PgUpmap, EntryBytes)
        + AddedBytes(last.PgUpmapItems, next.PgUpmapItems, EntryBytes)
        + AddedBytes(last.PgUpmapPrimaries, next.PgUpmapPrimaries, EntryBytes);

    private static long AddedBytes<T>(IReadOnlyCollection<T> last, IReadOnlyCollection<T> next, long itemBytes) =>
        ReferenceEquals(last, next) ? 0 : itemBytes * next.Count;

    /// <param name="Bytes">What the map does not share with the one before it.</param>
    private sealed record Entry(OsdMap Map, long Bytes);
}
