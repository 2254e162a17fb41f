using System.Globalization;
using MgrPlatform.DevCluster.Fleet;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.DevHost;

/// <summary>A replica's files in the dev cluster's directory. A generated cluster is the replica of a generated snapshot.</summary>
public sealed class ReplicaFiles(DevDirectory directory)
{
    public const string NeedsReplica = "needs a replica or a generated cluster; start one with --from FILE, or with --osds N --pgs N";

    /// <summary>For everything in the process but the OSDs.</summary>
    private const int OtherFiles = 800;

    public string StateFile => Path.Combine(directory.FullPath, "replica.state");

    /// <summary>Names the replica's source. It is written last, and a later start compares its options with it.</summary>
    private string OriginFile => Path.Combine(directory.FullPath, "replica.origin");

    private string SnapshotFile => Path.Combine(directory.FullPath, "replica.snapshot");

    /// <summary>Reads the snapshot that the options name. It does not touch the cluster's directory.</summary>
    /// <returns>Null if the options ask for no replica.</returns>
    /// <exception cref="SnapshotException">The file is not a usable snapshot.</exception>
    public static ReplicaRequest? ReadRequest(DevOptions options)
    {
        if (options.Snapshot is { } file)
        {
            var source = SnapshotReader.Read(file);
            var kind = source.IsFromReport ? "report" : "snapshot";
            var origin = string.Create(
                CultureInfo.InvariantCulture, $"the {kind} of {source.Created.UtcDateTime:u} at OSD map epoch {source.OsdMap.Epoch}");
            return new ReplicaRequest(origin, () => Convert(source, file)) { Source = source };
        }

        if (options.Osds is not { } osds || (osds <= DevOptions.MaxRecordedOsds && options.Pgs is null && options.DbSize is null))
        {
            return null;
        }

        var pgs = options.Pgs ?? ClusterGenerator.DefaultPgs(osds);
        return new ReplicaRequest(
            $"--osds {osds} --pgs {pgs}{(options.DbSize is { } size ? $" --db-size {size}" : "")}",
            () => Convert(ClusterGenerator.Generate(osds, pgs, DateTimeOffset.UtcNow, options.DbSize ?? 0), "the cluster"));
    }

    public static InitialContents ContentsOf(ClusterSnapshot replica)
    {
        var osds = Enumerable.Range(0, replica.OsdMap.Client.MaxOsd).Where(osd => replica.Metadata.ContainsKey($"osd.{osd}"));
        return new InitialContents(
            replica.OsdMap,
            replica.FsMap,
            osds.ToDictionary(static osd => osd, osd => replica.Metadata[$"osd.{osd}"]),
            [.. replica.Options.Select(static option => new ConfigEntry(option.Section, option.Mask, option.Name, option.Value))]);
    }

    /// <summary>Opens the directory's replica, or creates the requested one in a new directory.</summary>
    /// <returns>Null for an ordinary dev cluster.</returns>
    /// <exception cref="CommandLineException">The directory holds another cluster than the options ask for.</exception>
    public Replica? Open(ReplicaRequest? request, DevOptions options)
    {
        if (File.Exists(OriginFile))
        {
            var origin = File.ReadAllText(OriginFile).Trim();
            if (request is null ? options.Osds is not null : request.Origin != origin)
            {
                throw Occupied($"was created from {origin}; omit --from, --osds and --pgs to resume it");
            }

            var snapshot = SnapshotReader.Read(SnapshotFile);
            RequireFiles(snapshot);
            return new Replica(origin, snapshot);
        }

        if (request is null)
        {
            return options.BackfillSpeed is null ? null : throw new CommandLineException($"--backfill-speed {NeedsReplica}");
        }

        if (File.Exists(directory.Conf))
        {
            throw Occupied($"cannot be recreated from {request.Origin}; delete the directory");
        }

        var created = request.Create();
        File.Delete(StateFile);
        DevDirectory.WriteAtomically(SnapshotFile, file => SnapshotWriter.Write(file, created, []));
        DevDirectory.WriteAtomically(OriginFile, request.Origin + "\n");
        return new Replica(request.Origin, created);
    }

    private static ClusterSnapshot Convert(ClusterSnapshot source, string name)
    {
        RequireFiles(source);
        try
        {
            return ReplicaSnapshot.From(source);
        }
        catch (WireFormatException error)
        {
            throw new CommandLineException($"{name} has an invalid CRUSH map: {error.Message}", ExitCode.Failure);
        }
    }

    private static void RequireFiles(ClusterSnapshot snapshot)
    {
        var osds = Enumerable.Range(0, snapshot.OsdMap.Client.MaxOsd).Count(snapshot.OsdMap.IsUp);
        var needed = (osds * OsdFleet.FilesPerOsd) + OtherFiles;
        if (needed > OpenFiles.Limit)
        {
            throw new CommandLineException(
                $"{osds} simulated OSDs need {needed} open files, but the limit is {OpenFiles.Limit}; raise the hard limit (ulimit -Hn)",
                ExitCode.Failure);
        }
    }

    private CommandLineException Occupied(string problem) =>
        new($"the cluster in {directory.FullPath} {problem}, or use another --dir", ExitCode.Failure);
}
