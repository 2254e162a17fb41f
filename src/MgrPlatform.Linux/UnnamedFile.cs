namespace MgrPlatform.Linux;

/// <summary>An open file that no directory lists.</summary>
/// <param name="Path">As /proc shows it, such as <c>/memfd:cache (deleted)</c>.</param>
/// <param name="Bytes">What it occupies, which for a sparse file is less than its length.</param>
public sealed record UnnamedFile(string Path, ulong Inode, long Bytes)
{
    public bool IsMemory => Path.StartsWith("/memfd:", StringComparison.Ordinal);
}
