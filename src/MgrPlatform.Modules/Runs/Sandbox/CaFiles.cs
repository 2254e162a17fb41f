using System.Text.RegularExpressions;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>
/// The CA certificates below some paths at one moment. Each file is granted singly, because private keys are often stored next to them.
/// </summary>
internal sealed partial class CaFiles
{
    private const int MaxEntries = 4096, MaxDepth = 4, MaxFileBytes = 16 << 20;

    private readonly string[] _roots;
    private readonly HashSet<string> _seen = [];
    private readonly List<(string Path, Posix.FileVersion? Version)> _versions = [];
    private int _entriesLeft;

    /// <param name="roots">Files and directories, which need not exist.</param>
    public CaFiles(string[] roots)
    {
        _roots = roots;
        foreach (var root in roots.Distinct())
        {
            _entriesLeft = MaxEntries;
            Visit(root, depth: 0);
        }
    }

    public static CaFiles None { get; } = new([]);

    /// <summary>The real paths of the files that need a rule.</summary>
    public HashSet<string> Files { get; } = [];

    /// <summary>They must be listed but not read.</summary>
    public HashSet<string> Directories { get; } = [];

    /// <summary>The files that OpenSSL would load as CAs, but that are left out because they contain a private key.</summary>
    public HashSet<string> WithKeys { get; } = [];

    /// <summary>It reads the files again only if one of them, or a directory, has changed.</summary>
    public CaFiles Refresh() => _versions.TrueForAll(static seen => Stat(seen.Path)?.Version == seen.Version) ? this : new(_roots);

    private static Posix.FileStat? Stat(string path) => Posix.TryStat(path, followLink: true);

    /// <summary>PEM with certificates or revocation lists, a DER certificate, or Java's list of CAs. .NET loads any file name.</summary>
    private static bool HasCertificates(string path, ReadOnlySpan<byte> content) =>
        content.IndexOf("CERTIFICATE-----"u8) >= 0
        || content.IndexOf("X509 CRL-----"u8) >= 0
        || content is [0x30, 0x82, _, _, 0x30, 0x82, ..] or [0x30, 0x82, _, _, 0x30, 0x81, _, 0xA0, ..]
        || path.EndsWith("/java/cacerts", StringComparison.Ordinal);

    private void Visit(string path, int depth)
    {
        var (stat, real) = (Stat(path), Posix.RealPath(path));
        if (real is not null && !RuntimePaths.IsOutsideSystem(real))
        {
            return;
        }

        // A directory's version covers its other names for the same file.
        if (real is null || _seen.Add(real) || depth == 0)
        {
            _versions.Add((path, stat?.Version));
        }

        try
        {
            if (real is not null && stat is { IsFile: true, Version.Size: <= MaxFileBytes } && !Files.Contains(real))
            {
                AddFile(real, isLoadedByName: depth == 0 || HashedName().IsMatch(path));
            }
            else if (real is not null && stat is { IsDirectory: true } && depth < MaxDepth && Directories.Add(real))
            {
                foreach (var entry in Directory.EnumerateFileSystemEntries(path).TakeWhile(_ => _entriesLeft-- > 0))
                {
                    Visit(entry, depth + 1);
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // An unconfined module could not read it either.
        }
    }

    private void AddFile(string path, bool isLoadedByName)
    {
        var content = File.ReadAllBytes(path);
        var hasKey = content.AsSpan().IndexOf("PRIVATE KEY"u8) >= 0;
        if (hasKey && isLoadedByName)
        {
            WithKeys.Add(path);
        }
        else if (!hasKey && (isLoadedByName || HasCertificates(path, content)))
        {
            Files.Add(path);
        }
    }

    /// <summary>In a directory of CAs, OpenSSL opens only the files that are named after the hash of a subject.</summary>
    [GeneratedRegex(@"/[0-9a-f]{8}\.r?[0-9]+$")]
    private static partial Regex HashedName();
}
