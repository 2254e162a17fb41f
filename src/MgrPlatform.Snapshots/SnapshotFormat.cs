using System.Text.Json;

namespace MgrPlatform.Snapshots;

/// <summary>The names and limits of the file format, which docs/reference/snapshot-format.md describes.</summary>
public static class SnapshotFormat
{
    public const string Kind = "mgrp-snapshot";
    public const int Version = 1;

    public const string ManifestEntry = "snapshot.json";
    public const string OsdMapEntry = "osdmap.bin";
    public const string PgMapEntry = "pgmap.bin";
    public const string FsMapEntry = "fsmap.bin";
    public const string MonMapEntry = "monmap.bin";
    public const string MetadataEntry = "metadata.json";
    public const string OptionsEntry = "options.json";
    public const string RepliesEntry = "replies.json";
    public const string DocumentFolder = "documents/";

    public const long Mebibyte = 1024 * 1024;
    public const long MaxManifestBytes = Mebibyte;
    public const long MaxDocumentBytes = 256 * Mebibyte;
    public const long MaxEntryBytes = 512 * Mebibyte;
    public const long MaxTotalBytes = 2048 * Mebibyte;
    public const long MaxReportBytes = 256 * Mebibyte;
    public const int MaxEntries = 1024;

    /// <summary>A pool's PG count takes four bytes in the file, but a reader allocates memory for each PG.</summary>
    public const int MaxPgs = 1024 * 1024;

    /// <summary>A token of a JSON entry can take two bytes in the file, and a hundred in a reader's memory.</summary>
    public const int MaxJsonTokens = 5_000_000;

    /// <summary>Validates JSON without allocating memory for it.</summary>
    /// <exception cref="JsonException">It is invalid.</exception>
    internal static int CountTokens(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        var count = 0;
        while (reader.Read())
        {
            count++;
        }

        return count;
    }

    /// <summary>Returns why entries of these sizes cannot be in a snapshot, or null if they can.</summary>
    internal static string? FindOversized(IReadOnlyDictionary<string, long> entries)
    {
        if (entries.Count > MaxEntries)
        {
            return $"it has {entries.Count} entries, and the limit is {MaxEntries}";
        }

        foreach (var (name, size) in entries)
        {
            var hasDocuments = name == RepliesEntry || name.StartsWith(DocumentFolder, StringComparison.Ordinal);
            var limit = hasDocuments ? MaxDocumentBytes : MaxEntryBytes;
            if (size < 0 || size > limit)
            {
                return $"{Printable(name)} has {size} bytes, and the limit is {limit / Mebibyte} MiB";
            }
        }

        var total = entries.Values.Sum();
        return total > MaxTotalBytes ? $"it unpacks to {total} bytes, and the limit is {MaxTotalBytes / Mebibyte} MiB" : null;
    }

    /// <summary>Text from a file is printed on a terminal, so it must be one short line without control characters.</summary>
    internal static string Printable(string text) => OneLine(text, maxLength: 400);

    internal static string OneLine(string text, int maxLength) =>
        string.Concat(text.Take(maxLength).Select(static character => char.IsControl(character) ? '?' : character));
}
