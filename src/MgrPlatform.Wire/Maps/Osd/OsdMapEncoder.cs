using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// Encodes full OSD maps into one reused buffer. A monitor encodes every epoch, and a new buffer of megabytes for each would cause
/// full garbage collections. Not thread-safe.
/// </summary>
public sealed class OsdMapEncoder
{
    private const int BytesPerOsd = 320;
    private const int FixedBytes = 4096;

    private WireWriter? _writer;

    /// <returns>The encoded map, which is valid until the next call.</returns>
    public ReadOnlySpan<byte> Encode(OsdMap map, Features features)
    {
        if (_writer is null || _writer.Features != features)
        {
            _writer = new WireWriter(features, FixedBytes + (map.Client.OsdStates.Count * BytesPerOsd));
        }

        _writer.Clear();
        map.Encode(_writer);
        return _writer.Written;
    }

    /// <inheritdoc cref="OsdMapUpdate.Verify"/>
    public bool Verify(OsdMap map, OsdMapIncremental incremental) =>
        OsdMap.CrcOf(Encode(map, incremental.Daemons.EncodeFeatures)) == incremental.FullCrc;
}
