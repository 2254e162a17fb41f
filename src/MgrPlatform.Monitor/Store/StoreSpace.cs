namespace MgrPlatform.Monitor.Store;

/// <summary>The size of a monitor's store, and the total and available space of its disk, in bytes.</summary>
public sealed record StoreSpace(long StoreBytes, long DiskBytes, long AvailableBytes)
{
    public static readonly StoreSpace Unknown = new(0, 0, 0);

    /// <summary>
    /// Measures the disk now. If that fails, the disk space is reported as unknown, because the monitor can run without it.
    /// </summary>
    public static StoreSpace Of(string folder, long storeBytes)
    {
        try
        {
            var drive = new DriveInfo(Path.GetFullPath(folder));
            return new StoreSpace(storeBytes, drive.TotalSize, drive.AvailableFreeSpace);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return Unknown with { StoreBytes = storeBytes };
        }
    }

    /// <summary>The available share of the disk, rounded down; 100 if the disk space is unknown.</summary>
    public int AvailablePercent => DiskBytes == 0 ? 100 : (int)(AvailableBytes * 100 / DiskBytes);
}
