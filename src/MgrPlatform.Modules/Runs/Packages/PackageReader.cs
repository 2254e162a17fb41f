using System.Formats.Tar;
using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>
/// Reads a package in one pass. It is a tar.gz of <c>contents.json</c>, an optional <c>contents.sig</c>, and the files that the first one
/// lists. Paths and sizes come only from that list, and an entry that differs is rejected before it is decompressed.
/// </summary>
public sealed class PackageReader : IDisposable
{
    private const int MaxSignatureLength = 1024;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly TarReader _tar;
    private readonly byte[] _buffer = new byte[64 * 1024];
    private TarEntry? _next;

    private PackageReader(TarReader tar)
    {
        _tar = tar;
        Advance();
        if (_next is not { Name: PackageContents.EntryName, DataStream: not null })
        {
            throw Damaged($"it does not begin with {PackageContents.EntryName}");
        }

        ContentsJson = _next.Length <= PackageContents.MaxEntryLength ? TakeWhole() : throw PackageContents.TooManyFiles();
        Contents = PackageContents.Parse(ContentsJson.Span);
        if (_next is { Name: PackageContents.SignatureName, Length: <= MaxSignatureLength })
        {
            Signature = TakeWhole();
        }
    }

    public PackageContents Contents { get; }

    /// <summary>The bytes that a signature is made over.</summary>
    public ReadOnlyMemory<byte> ContentsJson { get; }

    /// <summary>Empty when it is not signed.</summary>
    public ReadOnlyMemory<byte> Signature { get; }

    /// <exception cref="CommandException">It is not a package, or exceeds a limit.</exception>
    public static PackageReader Open(string path)
    {
        var tar = new TarReader(new TarGuard(File.OpenRead(path)));
        try
        {
            return new PackageReader(tar);
        }
        catch
        {
            tar.Dispose();
            throw;
        }
    }

    /// <exception cref="CommandException">A file does not match the package's list of contents.</exception>
    public void Verify() => ReadFiles(static _ => Stream.Null, CancellationToken.None);

    /// <summary>Verifies all files, like <see cref="Verify"/>, and keeps only the manifest.</summary>
    /// <exception cref="CommandException">A file is damaged, or the manifest is invalid.</exception>
    public PluginManifest ReadManifest(CancellationToken cancellationToken)
    {
        if (!Contents.Files.Any(static file => file is { Path: PluginManifest.FileName, Size: <= ManifestReader.MaximumLength }))
        {
            throw Damaged($"its {PluginManifest.FileName} is missing or too long");
        }

        using var json = new MemoryStream();
        ReadFiles(file => file.Path == PluginManifest.FileName ? json : Stream.Null, cancellationToken);
        var (manifest, problems) = ManifestReader.Read(json.ToArray(), isPacked: true);
        if (manifest is null)
        {
            throw new CommandException(Errno.Invalid, $"the package's {PluginManifest.FileName} is invalid: {string.Join("; ", problems)}");
        }

        return (manifest.Name, manifest.Version) == (Contents.Name, Contents.Version)
            ? manifest
            : throw Damaged($"its {PluginManifest.FileName} has a different name or version");
    }

    /// <summary>Writes the files into a new folder, which the caller removes when this fails.</summary>
    /// <inheritdoc cref="Verify"/>
    public void Unpack(string folder, CancellationToken cancellationToken) => ReadFiles(
        file =>
        {
            var path = Path.Combine(folder, file.Path);
            CreateFolder(Path.GetDirectoryName(path)!);
            var mode = file.Executable ? Private | UnixFileMode.UserExecute : Private;
            return new FileStream(
                path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode });
        },
        cancellationToken);

    public void Dispose() => _tar.Dispose();

    private static CommandException Damaged(string how) =>
        new(Errno.Invalid, $"not a valid package: {how}; create it with 'mgrp module pack FOLDER'");

    // One by one: parents that .NET makes on the way get the umask's mode, with which the host may refuse them.
    private static void CreateFolder(string path)
    {
        if (!Directory.Exists(path))
        {
            CreateFolder(Path.GetDirectoryName(path)!);
            Directory.CreateDirectory(path, Private | UnixFileMode.UserExecute);
        }
    }

    private static T Decode<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException or FormatException or OverflowException
            or InvalidOperationException or NotSupportedException or ArgumentException)
        {
            throw Damaged("it is not a complete tar.gz archive");
        }
    }

    private void ReadFiles(Func<PackageFile, Stream> open, CancellationToken cancellationToken)
    {
        foreach (var file in Contents.Files)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_next?.Name != $"{Contents.Name}/{file.Path}" || _next.Length != file.Size)
            {
                throw Damaged($"'{file.Path}' is missing or has the wrong size");
            }

            using var target = open(file);
            if (Take(target) != file.Sha256)
            {
                throw Damaged($"the checksum of '{file.Path}' is wrong");
            }

            Advance();
        }

        if (_next is not null)
        {
            throw Damaged($"{PackageContents.Quote(_next.Name)} is not listed in {PackageContents.EntryName}");
        }
    }

    private byte[] TakeWhole()
    {
        var bytes = new byte[_next!.Length];
        Take(new MemoryStream(bytes));
        Advance();
        return bytes;
    }

    /// <returns>The checksum of the entry.</returns>
    private string Take(Stream target)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        while (Decode(() => _next!.DataStream?.Read(_buffer) ?? 0) is > 0 and var count)
        {
            hash.AppendData(_buffer, 0, count);
            target.Write(_buffer, 0, count);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private void Advance()
    {
        _next = Decode(() => _tar.GetNextEntry());
        if (_next is { EntryType: not TarEntryType.RegularFile })
        {
            throw Damaged($"{PackageContents.Quote(_next.Name)} is a link or a special file");
        }
    }
}
