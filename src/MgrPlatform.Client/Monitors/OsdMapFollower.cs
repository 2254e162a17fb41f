using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// Keeps the OSD map up to date from full and incremental maps. A map built from an incremental is verified against the monitors'
/// CRC. On a mismatch it is discarded, and the full map is requested.
/// </summary>
public sealed class OsdMapFollower
{
    /// <summary>The latest map, or null until one has arrived.</summary>
    public OsdMap? Map { get; private set; }

    /// <summary>
    /// Whether the last message could not be applied to the current map. The caller must then subscribe again from epoch 0.
    /// </summary>
    public bool NeedsFullMap { get; private set; }

    /// <summary>Applies a message and returns the new maps, oldest first. The list is empty if all were already known.</summary>
    /// <exception cref="WireFormatException">A map is malformed.</exception>
    public IReadOnlyList<(OsdMap Map, bool IsWhole)> Take(MOSDMap message)
    {
        List<(OsdMap, bool)> taken = [];
        NeedsFullMap = false;
        while (!NeedsFullMap && TryNext(message, out var next, out var isWhole))
        {
            Map = next;
            taken.Add((next, isWhole));
        }

        var last = Math.Max(Last(message.Maps), Last(message.Incrementals));
        NeedsFullMap |= last > (Map?.Epoch ?? 0);
        return taken;
    }

    private bool TryNext(MOSDMap message, [NotNullWhen(true)] out OsdMap? next, out bool isWhole)
    {
        isWhole = false;
        if (Map is { } map && message.Incrementals.TryGetValue(map.Epoch + 1, out var changes))
        {
            var incremental = Decode<OsdMapIncremental>(changes);
            next = OsdMapUpdate.Apply(map, incremental);
            if (incremental.Client.FullMap.Length > 0 || OsdMapUpdate.Verify(next, incremental))
            {
                return true;
            }

            NeedsFullMap = true;
        }

        // Use the full map of the next epoch, or of a later one if the epochs in between are missing.
        var from = NeedsFullMap ? Map!.Epoch : Map?.Epoch ?? 0;
        var epoch = message.Maps.Keys.Where(candidate => candidate > from).DefaultIfEmpty().Min();
        if (epoch == 0)
        {
            next = null;
            return false;
        }

        NeedsFullMap = false;
        next = Decode<OsdMap>(message.Maps[epoch]);
        isWhole = Map is null || epoch != Map.Epoch + 1;
        return true;
    }

    private static T Decode<T>(byte[] bytes)
        where T : IWireType<T>
    {
        var reader = new WireReader(bytes);
        return reader.Read<T>();
    }

    private static uint Last(IReadOnlyDictionary<uint, byte[]> byEpoch) => byEpoch.Keys.DefaultIfEmpty().Max();
}
