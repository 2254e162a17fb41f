using System.Globalization;

namespace MgrPlatform.DevCluster.Model;

/// <summary>The sizes of an OSD's devices in bytes, according to its metadata.</summary>
/// <param name="Main">Null if it is unknown.</param>
/// <param name="Db">0 if the OSD has no dedicated DB device.</param>
internal readonly record struct OsdDevices(ulong? Main, ulong Db)
{
    public static OsdDevices Of(IReadOnlyDictionary<string, string>? metadata)
    {
        var hasDb = metadata?.GetValueOrDefault("bluefs_dedicated_db") == "1";
        return new OsdDevices(SizeOf("bluestore_bdev_size"), hasDb ? SizeOf("bluefs_db_size") ?? 0 : 0);

        ulong? SizeOf(string key) =>
            ulong.TryParse(metadata?.GetValueOrDefault(key), NumberStyles.None, CultureInfo.InvariantCulture, out var size) && size > 0
                ? size
                : null;
    }
}
