using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>What an OSD's metadata reports about its drives. A text is empty if it is not known.</summary>
internal sealed record OsdHardware
{
    public static readonly OsdHardware Unknown = new();

    /// <summary>The kernel's name of the data device, such as <c>sdb</c>.</summary>
    public string Device { get; init; } = "";

    /// <summary>The vendor, model and serial number of the data device, as in <c>ceph device ls</c>.</summary>
    public string DeviceId { get; init; } = "";

    public string Hostname { get; init; } = "";

    public bool IsFlash { get; init; }

    /// <summary>Whether it commits to a separate DB or WAL device, which makes it much faster than an OSD without one.</summary>
    public bool HasDbDevice { get; init; }

    public string DbDevice { get; init; } = "";

    public string Model => DeviceId[..Math.Max(0, DeviceId.LastIndexOf('_'))];

    /// <param name="document"><c>osd_metadata</c>.</param>
    public static Dictionary<int, OsdHardware> ReadAll(JsonElement document)
    {
        Dictionary<int, OsdHardware> all = [];
        foreach (var osd in document.Members())
        {
            if (int.TryParse(osd.Name, out var id))
            {
                all[id] = Read(osd.Value);
            }
        }

        return all;
    }

    private static OsdHardware Read(JsonElement metadata)
    {
        var device = metadata.Text("bluestore_bdev_devices");
        var entry = metadata.Text("device_ids").Split(',').FirstOrDefault(one => one.StartsWith($"{device}=", StringComparison.Ordinal));
        return new OsdHardware
        {
            Device = device,
            DeviceId = entry?[(device.Length + 1)..] ?? "",
            Hostname = metadata.Text("hostname"),
            IsFlash = metadata.Text("rotational") == "0",
            HasDbDevice = metadata.Text("bluefs_dedicated_db") == "1" || metadata.Text("bluefs_dedicated_wal") == "1",
            DbDevice = metadata.Text("bluefs_db_devices", otherwise: metadata.Text("bluefs_wal_devices")),
        };
    }
}
