using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.Snapshots.Bundles;
using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots;

/// <summary>
/// Reads a snapshot, a support bundle or the output of <c>ceph report</c>. Callers show the user <see cref="ClusterSnapshot.Omissions"/>.
/// A snapshot's documents are verified by the archive's checksum, but only the health and the manager map are kept in memory.
/// </summary>
public static class SnapshotReader
{
    private const string HealthEntry = SnapshotFormat.DocumentFolder + "health.json";
    private const string MgrMapEntry = SnapshotFormat.DocumentFolder + "mgr_map.json";
    private const int MaxOmissionLength = 8000;

    private static readonly string[] Required =
    [
        SnapshotFormat.OsdMapEntry, SnapshotFormat.PgMapEntry, SnapshotFormat.FsMapEntry, SnapshotFormat.MonMapEntry,
        SnapshotFormat.MetadataEntry, SnapshotFormat.OptionsEntry,
    ];

    /// <exception cref="SnapshotException">The file is missing, foreign, truncated, damaged, too large or of a newer format.</exception>
    public static ClusterSnapshot Read(string path)
    {
        if (!Path.Exists(path))
        {
            throw new SnapshotException($"snapshot '{path}' not found");
        }

        try
        {
            if (Directory.Exists(path))
            {
                return BundleReader.Read(BundleFolder.Read(path));
            }

            using var file = File.OpenRead(path);
            return file.CanSeek ? Read(file, path) : throw new SnapshotException($"{path} is a pipe; save its content to a file first");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SnapshotException($"cannot read {path}: {error.Message}", error);
        }
        catch (OutOfMemoryException error)
        {
            throw new SnapshotException($"{path} does not fit in the available memory; use more memory, or only the report", error);
        }
    }

    /// <param name="file">Must be seekable; stays open.</param>
    /// <param name="name">How error messages refer to the file.</param>
    /// <inheritdoc cref="Read(string)"/>
    public static ClusterSnapshot Read(Stream file, string name)
    {
        if (BundleArchive.TryRead(file, name) is { } bundle)
        {
            return BundleReader.Read(bundle);
        }

        return ReportText.IsReport(file) ? ReportReader.Read(file, name) : ReadArchive(file, name);
    }

    // A document is sent to a module as part of one line.
    private static string Compact(JsonElement json) => json.GetRawText().ReplaceLineEndings("");

    private static ClusterSnapshot ReadArchive(Stream file, string name)
    {
        var (manifest, entries) = SnapshotArchive.Read(
            file, name, static entry => entry is HealthEntry or MgrMapEntry or SnapshotFormat.RepliesEntry || Required.Contains(entry));
        if (Required.FirstOrDefault(entry => !entries.ContainsKey(entry)) is { } missing)
        {
            throw new SnapshotException($"{name} is incomplete: it lacks {missing}");
        }

        var recorded = entries.ContainsKey(SnapshotFormat.RepliesEntry) ? ReadReplies() : null;
        var snapshot = new ClusterSnapshot
        {
            Created = manifest.Created,
            CephVersion = SnapshotFormat.Printable(manifest.CephVersion),
            IsAnonymized = manifest.Anonymized,
            IsFromReport = manifest.FromReport,
            Health = entries.ContainsKey(HealthEntry) ? Parse(HealthEntry, SnapshotJson.Default.Texts).GetValueOrDefault("json") ?? "" : "",
            MgrMapJson = entries.ContainsKey(MgrMapEntry) ? Compact(Parse(MgrMapEntry, SnapshotJson.Default.JsonElement)) : null,
            OsdMap = Decode<OsdMap>(SnapshotFormat.OsdMapEntry),
            PgMap = Decode<PgMapImage>(SnapshotFormat.PgMapEntry),
            FsMap = Decode<FsMap>(SnapshotFormat.FsMapEntry),
            MonMap = Decode<MonMap>(SnapshotFormat.MonMapEntry),
            Metadata = Parse(SnapshotFormat.MetadataEntry, SnapshotJson.Default.DaemonMetadata),
            Options = Parse(SnapshotFormat.OptionsEntry, SnapshotJson.Default.OptionList),
            Replies = recorded?.Replies,
            RepliesFormat = recorded?.Format ?? RepliesEntry.Version,
            RecordedDocuments = recorded?.Documents ?? [],
            Modules = [.. manifest.Modules.OfType<string>().Select(SnapshotFormat.Printable)],
            Omissions = [.. manifest.Omissions.OfType<string>().Select(static line => SnapshotFormat.OneLine(line, MaxOmissionLength))],
        };
        return SnapshotCheck.FindProblem(snapshot) is { } problem ? throw new SnapshotException($"{name} is damaged: {problem}") : snapshot;

        SnapshotException Invalid(string entry, Exception error) =>
            new($"{name} is damaged: {entry} is invalid: {SnapshotFormat.Printable(error.Message)}", error);

        RepliesEntry ReadReplies()
        {
            if (Parse(SnapshotFormat.RepliesEntry, SnapshotJson.Default.JsonElement) is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("format", out var format) && format.ValueKind == JsonValueKind.Number
                && format.TryGetInt32(out var number) && number > RepliesEntry.Version)
            {
                throw new SnapshotException($"{name} has replies in format {number}, which needs a newer mgrp");
            }

            var entry = Parse(SnapshotFormat.RepliesEntry, SnapshotJson.Default.RepliesEntry);
            return entry.FindProblem() is { } fault ? throw Invalid(SnapshotFormat.RepliesEntry, new JsonException(fault)) : entry;
        }

        T Decode<T>(string entry)
            where T : IWireType<T>
        {
            try
            {
                return new WireReader(entries[entry].AsSpan()).Read<T>();
            }
            catch (WireFormatException error)
            {
                throw Invalid(entry, error);
            }
        }

        T Parse<T>(string entry, JsonTypeInfo<T> type)
        {
            try
            {
                var json = ReportText.ToUtf8(entries[entry]).Span;
                return SnapshotFormat.CountTokens(json) > SnapshotFormat.MaxJsonTokens
                    ? throw new SnapshotException($"{name} is too large: {entry} has more than {SnapshotFormat.MaxJsonTokens} JSON tokens")
                    : JsonSerializer.Deserialize(json, type) ?? throw new JsonException("it is null");
            }
            catch (JsonException error)
            {
                throw Invalid(entry, error);
            }
        }
    }
}
