namespace MgrPlatform.Monitor.Store;

/// <summary>The store of a monitor and the disk it lies on, in bytes.</summary>
public sealed record StoreSpace(long StoreBytes, long DiskBytes, long AvailableBytes)
{
    public static readonly StoreSpace Unknown = new(0, 0, 0);

    /// <summary>As it is now. A disk that cannot be asked is not known; nobody's work depends on it.</summary>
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

    /// <summary>Of the disk, rounded down; 100 while nothing is known.</summary>
    public int AvailablePercent => DiskBytes == 0 ? 100 : (int)(AvailableBytes * 100 / DiskBytes);
}
