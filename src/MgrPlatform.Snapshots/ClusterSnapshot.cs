using System.Collections.ObjectModel;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots;

/// <summary>The state of a cluster at one OSD map epoch. <see cref="SnapshotReader"/> and <see cref="SnapshotWriter"/> store it.</summary>
public sealed record ClusterSnapshot
{
    public DateTimeOffset Created { get; init; }

    /// <summary>The version of the source cluster's monitors, such as <c>16.2.15</c>; empty if they did not report it.</summary>
    public string CephVersion { get; init; } = "";

    public bool IsAnonymized { get; init; }

    /// <summary>Whether it came from <c>ceph report</c> without a PG dump, so that its PG sizes and OSD usage are estimates.</summary>
    public bool IsFromReport { get; init; }

    /// <summary>The JSON of <c>health detail</c> in a file that was read; empty if unknown. It is written only as a document.</summary>
    public string Health { get; init; } = "";

    /// <summary>The document <c>mgr_map</c> in a file that was read; null if unknown. It is written only as a document.</summary>
    public string? MgrMapJson { get; init; }

    /// <summary>The oldest OSD map that the monitors kept. Only a report has it, and it is not written.</summary>
    public uint? OldestOsdEpoch { get; init; }

    /// <summary>False if <see cref="Options"/> is empty because they could not be read.</summary>
    public bool HasOptions =>
        (!IsFromReport || Options.Count > 0)
        && !Omissions.Any(static line => line.StartsWith(MissingOutput("config dump"), StringComparison.Ordinal));

    /// <summary>OSDs, pools, upmaps and CRUSH. In a snapshot that was read from a file, the CRUSH map is never null.</summary>
    public required OsdMap OsdMap { get; init; }

    /// <summary>Statistics by PG, by OSD, and by pool on each OSD. A PG or OSD that never reported may be missing.</summary>
    public required PgMapImage PgMap { get; init; }

    public FsMap FsMap { get; init; } = new();

    public MonMap MonMap { get; init; } = new();

    /// <summary>Metadata by daemon name, such as <c>osd.3</c>, <c>mds.a</c>, <c>mon.a</c> or <c>mgr.x</c>.</summary>
    public IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> Metadata { get; init; } =
        ReadOnlyDictionary<string, IReadOnlyDictionary<string, string>>.Empty;

    /// <summary>The entries of the configuration database that cannot hold a secret.</summary>
    public IReadOnlyList<SnapshotOption> Options { get; init; } = [];

    /// <summary>The manager modules that are enabled or always on.</summary>
    public IReadOnlyList<string> Modules { get; init; } = [];

    /// <summary>The replies that a module got, in order; null unless the file was written by <c>--record</c>.</summary>
    public IReadOnlyList<RecordedReply>? Replies { get; init; }

    /// <summary>The format in which <see cref="Replies"/> were recorded. Format 1 could hold no documents, and fewer replies.</summary>
    public int RepliesFormat { get; init; } = RepliesEntry.Version;

    /// <summary>The documents that the module read, in order.</summary>
    public IReadOnlyList<RecordedDocument> RecordedDocuments { get; init; } = [];

    /// <summary>What the source cluster has and the snapshot lacks, one sentence each, to be shown to the user.</summary>
    public IReadOnlyList<string> Omissions { get; init; } = [];

    /// <summary>How the omission for a failed command begins. Stored files have this text, so it must not change.</summary>
    public static string MissingOutput(string command) => $"The output of '{command}' is missing";
}
