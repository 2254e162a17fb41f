namespace MgrPlatform.Monitor.Configuration;

/// <summary>Finds the disks that hold a directory, looking through partitions, LVM and RAID.</summary>
/// <param name="root">The directory that contains <c>proc</c>, <c>sys</c> and <c>run</c>.</param>
internal sealed class BlockDevices(string root = "/")
{
    private const int MaxLayers = 8;

    /// <summary>
    /// Returns the disks. The list is empty if the file system has no block device, or if a container hides the devices.
    /// </summary>
    public IReadOnlyList<BlockDevice> Below(string directory)
    {
        try
        {
            if (DeviceNumberOf(Resolve(Path.GetFullPath(directory))) is not { } number)
            {
                return [];
            }

            var disks = Disks(Path.Combine(root, "sys/dev/block", number), MaxLayers);
            return [.. disks.Distinct().Select(Describe).OrderBy(static disk => disk.Name, StringComparer.Ordinal)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return []; // The monitor works without this metadata.
        }
    }

    private static string Resolve(string path)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
        {
            return path;
        }

        var direct = new DirectoryInfo(Path.Combine(Resolve(parent), Path.GetFileName(path)));
        return (direct.LinkTarget is null ? direct : direct.ResolveLinkTarget(returnFinalTarget: true)!).FullName;
    }

    private static IEnumerable<string> Disks(string link, int layersLeft)
    {
        var device = Resolve(link);
        if (layersLeft == 0 || !Directory.Exists(device))
        {
            return [];
        }

        if (File.Exists(Path.Combine(device, "partition")))
        {
            return Disks(Path.GetDirectoryName(device)!, layersLeft - 1);
        }

        var folder = Path.Combine(device, "slaves");
        var below = Directory.Exists(folder) ? Directory.GetFileSystemEntries(folder) : [];
        return below.Length == 0 ? [device] : below.SelectMany(part => Disks(part, layersLeft - 1));
    }

    private static string IdOf(Dictionary<string, string> udev)
    {
        var vendor = udev.GetValueOrDefault("ID_VENDOR");
        var model = udev.GetValueOrDefault("ID_MODEL");
        var serial = udev.GetValueOrDefault("ID_SERIAL_SHORT");
        if (vendor is not null && model is not null && (udev.GetValueOrDefault("ID_SCSI_SERIAL") ?? serial) is { } preferred)
        {
            return $"{vendor}_{model}_{preferred}";
        }

        return model is not null && serial is not null ? $"{model}_{serial}" : udev.GetValueOrDefault("ID_SERIAL", "");
    }

    // The longest mount point that contains the directory wins. Among equal ones, the last mount wins.
    private string? DeviceNumberOf(string directory)
    {
        string? number = null;
        var longest = 0;
        foreach (var line in File.ReadLines(Path.Combine(root, "proc/self/mountinfo")))
        {
            if (line.Split(' ') is not [_, _, var device, _, var escaped, ..])
            {
                continue;
            }

            var mountPoint = escaped.Replace(@"\040", " ", StringComparison.Ordinal).TrimEnd('/') + "/";
            if (mountPoint.Length >= longest && (directory + "/").StartsWith(mountPoint, StringComparison.Ordinal))
            {
                number = device;
                longest = mountPoint.Length;
            }
        }

        return number;
    }

    private BlockDevice Describe(string disk)
    {
        var database = Path.Combine(root, "run/udev/data", "b" + File.ReadAllText(Path.Combine(disk, "dev")).Trim());
        Dictionary<string, string> udev = [];
        foreach (var line in File.Exists(database) ? File.ReadAllLines(database) : [])
        {
            if (line.Split('=', 2) is [['E', ':', .. var key], { Length: > 0 } value])
            {
                udev[key] = value;
            }
        }

        var path = udev.TryGetValue("ID_PATH", out var name) ? $"/dev/disk/by-path/{name}" : "";
        return new BlockDevice(Path.GetFileName(disk), IdOf(udev).Replace(' ', '_'), path);
    }
}
