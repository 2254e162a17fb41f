using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>Writes packages. The same files give the same bytes: no time, owner or order of this machine gets in.</summary>
public static class PackageWriter
{
    private const UnixFileMode Plain = (UnixFileMode)0b110_100_100;
    private const UnixFileMode Executable = (UnixFileMode)0b111_101_101;

    /// <param name="files">Maps each path in the package to the file's current location.</param>
    /// <returns>The path of the package in <paramref name="folder"/>.</returns>
    /// <exception cref="CommandException">It would break a limit.</exception>
    public static string Write(Plugin plugin, IReadOnlyDictionary<string, string> files, string folder)
    {
        var contents = new PackageContents(
            PackageContents.CurrentFormat,
            plugin.Name,
            plugin.Version,
            plugin.Manifest?.Description ?? "",
            plugin.Kind,
            [.. files.OrderBy(static file => file.Key, StringComparer.Ordinal).Select(static file => new PackageFile(
                file.Key,
                new FileInfo(file.Value).Length,
                Checksum.OfFile(file.Value),
                File.GetUnixFileMode(file.Value).HasFlag(UnixFileMode.UserExecute)))]);
        contents.Check();
        var path = Path.Combine(folder, contents.FileName);
        Write(path, contents, JsonSerializer.SerializeToUtf8Bytes(contents, PackageJson.Default.PackageContents), [], file => files[file]);
        return path;
    }

    /// <summary>Puts a signature into a package, in the place of one that it has.</summary>
    /// <exception cref="CommandException">It is damaged.</exception>
    public static void Sign(string path, ECDsa key)
    {
        using var package = PackageReader.Open(path);
        var unpacked = Directory.CreateTempSubdirectory("mgrp-sign-");
        try
        {
            package.Unpack(unpacked.FullName, CancellationToken.None);
            var json = package.ContentsJson.ToArray();
            Write(path, package.Contents, json, PackageSignature.Sign(json, key), file => Path.Combine(unpacked.FullName, file));
        }
        finally
        {
            unpacked.Delete(recursive: true);
        }
    }

    private static void Write(string path, PackageContents contents, byte[] json, byte[] signature, Func<string, string> placeOf)
    {
        var fresh = path + ".new";
        try
        {
            using (var tar = new TarWriter(new GZipStream(File.Create(fresh), CompressionLevel.Optimal)))
            {
                Add(tar, PackageContents.EntryName, new MemoryStream(json), Plain);
                if (signature.Length > 0)
                {
                    Add(tar, PackageContents.SignatureName, new MemoryStream(signature), Plain);
                }

                foreach (var file in contents.Files)
                {
                    using var data = File.OpenRead(placeOf(file.Path));
                    Add(tar, $"{contents.Name}/{file.Path}", data, file.Executable ? Executable : Plain);
                }
            }

            Posix.ReplaceFile(fresh, path);
        }
        finally
        {
            File.Delete(fresh);
        }
    }

    private static void Add(TarWriter tar, string name, Stream data, UnixFileMode mode) => tar.WriteEntry(
        new GnuTarEntry(TarEntryType.RegularFile, name) { DataStream = data, Mode = mode, ModificationTime = DateTimeOffset.UnixEpoch });
}
