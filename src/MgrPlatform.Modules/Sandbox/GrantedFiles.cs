using System.Collections.Immutable;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Sandbox;

/// <summary>The files that a sandbox's paths named at one moment.</summary>
internal sealed class GrantedFiles(ImmutableArray<(string Path, Posix.FileIdentity Identity)> files)
{
    public static GrantedFiles None { get; } = new([]);

    private ImmutableArray<(string Path, Posix.FileIdentity Identity)> Files => files;

    public static GrantedFiles Of(IEnumerable<string> paths) => new([.. paths.Select(static path => (path, Posix.IdentityOf(path)))]);

    public GrantedFiles Refresh() => Of(files.Select(static file => file.Path));

    public bool IsSameAs(GrantedFiles other) => files.SequenceEqual(other.Files);

    /// <summary>The paths that now name a file which they did not name earlier.</summary>
    public IEnumerable<string> NewSince(GrantedFiles earlier) =>
        files.Except(earlier.Files).Where(static file => file.Identity != default).Select(static file => file.Path);
}
