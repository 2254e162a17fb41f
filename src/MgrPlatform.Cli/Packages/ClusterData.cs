using System.Buffers;
using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Text;
using System.Text.RegularExpressions;

namespace MgrPlatform.Cli.Packages;

/// <summary>Recognizes exports, snapshots and archives with a keyring by their content, also inside gzip, tar and zip files.</summary>
internal static partial class ClusterData
{
    private const int HeadLength = 4096;
    private const int TarMagicOffset = 257;

    /// <summary>An archive can contain itself. A .tgz file counts twice.</summary>
    private const int MaxDepth = 8;

    private const string Archive = "an archive with ";

    /// <returns>What the file is, such as "a module's export"; null if it has no data of a cluster.</returns>
    public static async Task<string?> FindAsync(string path, CancellationToken cancellationToken)
    {
        if (new FileInfo(path).Length == 0)
        {
            return null; // Opening a named pipe would block.
        }

        await using var file = File.OpenRead(path);
        return await FindAsync(file, depth: 0, cancellationToken);
    }

    [GeneratedRegex("""\A\s*\{(?=.*"module"\s*:)(?=.*"store_version"\s*:)(?=.*"values"\s*:)""", RegexOptions.Singleline)]
    private static partial Regex Export();

    private static async Task<string?> FindAsync(Stream content, int depth, CancellationToken cancellationToken)
    {
        // An entry of an archive cannot seek. The pipe lets its start be read twice.
        var pipe = PipeReader.Create(content, new StreamPipeReaderOptions(leaveOpen: true));
        await using var whole = pipe.AsStream();
        try
        {
            var start = (await pipe.ReadAtLeastAsync(HeadLength, cancellationToken)).Buffer;
            var head = Encoding.Latin1.GetString(start.Slice(0, Math.Min(start.Length, HeadLength)).ToArray());
            pipe.AdvanceTo(start.Start);
            var isTar = head.Length > TarMagicOffset && head.AsSpan(TarMagicOffset).StartsWith("ustar", StringComparison.Ordinal);
            return head switch
            {
                _ when isTar && head.Contains("\"mgrp-snapshot\"", StringComparison.Ordinal) => "a cluster's snapshot",
                _ when Export().IsMatch(head) => "a module's export",
                _ when depth == MaxDepth => null,
                _ when isTar => await FindInTarAsync(whole, depth + 1, cancellationToken),
                ['\u001f', '\u008b', ..] => await FindInGzipAsync(whole, depth + 1, cancellationToken),
                ['P', 'K', '\u0003', '\u0004', ..] => await FindInZipAsync(whole, depth + 1, cancellationToken),
                _ => null,
            };
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException or NotSupportedException or OverflowException)
        {
            return null; // The archive is damaged from here on, or only begins like one.
        }
    }

    private static async Task<string?> FindInGzipAsync(Stream content, int depth, CancellationToken cancellationToken)
    {
        await using var unpacked = new GZipStream(content, CompressionMode.Decompress, leaveOpen: true);
        return await FindAsync(unpacked, depth, cancellationToken);
    }

    private static async Task<string?> FindInTarAsync(Stream content, int depth, CancellationToken cancellationToken)
    {
        await using var tar = new TarReader(content, leaveOpen: true);
        while (await tar.GetNextEntryAsync(cancellationToken: cancellationToken) is { } entry)
        {
            if (entry.EntryType != TarEntryType.Directory
                && await FindInEntryAsync(entry.Name, entry.DataStream ?? Stream.Null, depth, cancellationToken) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private static async Task<string?> FindInZipAsync(Stream content, int depth, CancellationToken cancellationToken)
    {
        await using var zip = await ZipArchive.CreateAsync(content, ZipArchiveMode.Read, leaveOpen: true, null, cancellationToken);
        foreach (var entry in zip.Entries.Where(static entry => !entry.IsEncrypted))
        {
            await using var unpacked = await entry.OpenAsync(cancellationToken);
            if (await FindInEntryAsync(entry.FullName, unpacked, depth, cancellationToken) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private static async Task<string?> FindInEntryAsync(string name, Stream content, int depth, CancellationToken cancellationToken)
    {
        var found = name.EndsWith("keyring", StringComparison.Ordinal) ? "a keyring" : await FindAsync(content, depth, cancellationToken);
        return found is null || found.StartsWith(Archive, StringComparison.Ordinal) ? found : Archive + found;
    }
}
