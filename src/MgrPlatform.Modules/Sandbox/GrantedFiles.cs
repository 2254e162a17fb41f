using System.Collections.Immutable;
using MgrPlatform.Modules.Sandbox.Kernel;

namespace MgrPlatform.Modules.Sandbox;

/// <summary>The files that a sandbox's paths named at one moment.</summary>
internal sealed class GrantedFiles(ImmutableArray<(string Path, GrantedFiles.Identity Identity)> files)
{
    private const int CurrentDirectory = -100;
    private const uint WantInode = 0x100;

    public static GrantedFiles None { get; } = new([]);

    private ImmutableArray<(string Path, Identity Identity)> Files => files;

    public static GrantedFiles Of(IEnumerable<string> paths) => new([.. paths.Select(static path => (path, IdentityOf(path)))]);

    public GrantedFiles Refresh() => Of(files.Select(static file => file.Path));

    public bool IsSameAs(GrantedFiles other) => files.SequenceEqual(other.Files);

    /// <summary>The paths that now name a file which they did not name earlier.</summary>
    public IEnumerable<string> NewSince(GrantedFiles earlier) =>
        files.Except(earlier.Files).Where(static file => file.Identity != default).Select(static file => file.Path);

    private static unsafe Identity IdentityOf(string path)
    {
        // struct statx has the inode at byte 32 and the device at byte 136.
        var status = stackalloc ulong[32];
        return Libc.Statx(CurrentDirectory, path, 0, WantInode, status) == 0 ? new Identity(status[17], status[4]) : default;
    }

    /// <summary>The default represents a path that does not exist.</summary>
    public readonly record struct Identity(ulong Device, ulong Inode);
}
