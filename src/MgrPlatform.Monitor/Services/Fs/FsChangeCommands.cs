using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>The commands that create, change and remove file systems, and that fail MDS daemons.</summary>
internal sealed class FsChangeCommands(FsWriter writer)
{
    private const int PgCountMin = 15;
    private const int AutoscaleBias = 18;
    private const int RecoveryPriority = 3;

    public static IReadOnlyList<MonitorCommand> Of(FsWriter writer)
    {
        var commands = new FsChangeCommands(writer);
        return new CommandHandlers()
            .Write("fs new", commands.New)
            .Write("fs rm", commands.Remove)
            .Write("fs fail", commands.FailFilesystem)
            .Write("fs reset", commands.Reset)
            .Write("fs rename", call => FsRenameCommands.Rename(writer, call))
            .Write("fs swap", call => FsRenameCommands.Swap(writer, call))
            .Write("fs set", commands.Set)
            .Write("fs flag set", commands.SetFlag)
            .Write("fs add_data_pool", commands.AddDataPool)
            .Write("fs rm_data_pool", commands.RemoveDataPool)
            .Write("fs set-default", commands.SetDefault)
            .Write("fs set_default", commands.SetDefault)
            .Write("mds fail", commands.FailDaemon)
            .Write("mds rm", commands.RemoveDaemon)
            .Write("mds repaired", commands.Repaired)
            .Write("mds rmfailed", commands.RemoveFailed)
            .Commands;
    }

    private PendingFsMap Pending => writer.Pending;

    private CommandOutcome New(CommandCall call)
    {
        if (!writer.CanChangeOsdMap)
        {
            return CommandOutcome.Retry; // The pools must be tagged in the same proposal.
        }

        var name = call.Arguments.String("fs_name");
        var metadataName = call.Arguments.String("metadata");
        var dataName = call.Arguments.String("data");
        if (Pending.Find(name)?.MdsMap is { } known)
        {
            Refuse.If(
                (FindPool(metadataName), FindPool(dataName)) != (known.MetadataPool, known.DataPools[0]),
                Errno.Invalid,
                $"filesystem already exists with name '{name}', and other pools");
            return CommandOutcome.Reply(CommandResult.FromStatus($"filesystem '{name}' already exists"));
        }

        var metadata = FindPool(metadataName);
        var data = FindPool(dataName);
        var contents = writer.ContentsOf(metadata);
        if (!call.Arguments.Flag("force") && contents.HasObjects)
        {
            throw new CommandException(
                Errno.Invalid, $"pool '{metadataName}' already contains some objects. Use an empty pool instead.");
        }

        foreach (var (pool, poolName) in ((long, string)[])[(metadata, metadataName), (data, dataName)])
        {
            if (UserOf(pool) is { } user && !call.Arguments.Flag("force") && !call.Arguments.Flag("allow_dangerous_metadata_overlay"))
            {
                throw new CommandException(Errno.Invalid, $"pool '{poolName}' is already in use by filesystem '{user}'");
            }
        }

        CheckPool(data, dataName, FsPools.Use.DefaultData, call);
        CheckPool(metadata, metadataName, FsPools.Use.Metadata, call);
        Refuse.If(metadata == data, Errno.Invalid, "data and metadata pools must not be the same");
        Refuse.If(
            contents.MayHaveMore && !call.Arguments.Flag("force"),
            Errno.Busy,
            $"pool '{metadataName}' may contain objects: {PoolContents.MissingStatistics}, or pass --force");
        var id = WantedId(call);
        var settings = InitialSettings(call, name);
        FsPools.Tag(writer, metadata, "metadata", name);
        FsPools.Tag(writer, data, "data", name);
        TuneMetadata(metadata);
        var created = Pending.Create(name, metadata, data, writer.Options, id);
        settings.ForEach(change => Pending.ChangeFilesystem(created.Id, change));
        StandbyChoice.Apply(Pending); // As in Ceph, an available standby gets rank 0 in the same epoch.
        return CommandOutcome.AfterCommit($"{BulkHint(data, dataName)}new fs with metadata pool {metadata} and data pool {data}");
    }

    private int? WantedId(CommandCall call)
    {
        if (call.Arguments.FindInteger("fscid") is not { } id)
        {
            return null;
        }

        Refuse.If(id is < 0 or >= int.MaxValue, Errno.Invalid, $"fscid must be between 0 and {int.MaxValue - 1}");
        Refuse.If(Pending.Find((int)id) is not null, Errno.Invalid, $"filesystem already exists with id '{id}'");
        return (int)id;
    }

    /// <summary>Reads <c>--recover</c> and <c>set VARIABLE VALUE...</c>, and checks them before anything is changed.</summary>
    private List<Func<MdsMap, MdsMap>> InitialSettings(CommandCall call, string name)
    {
        var arguments = call.Arguments.Strings("set");
        Refuse.If(
            arguments.Length > 0 && (arguments is not ["set", _, _, ..] || arguments.Length % 2 == 0),
            Errno.Invalid,
            "give the settings after the pools, as 'set VARIABLE VALUE [VARIABLE VALUE...]'");
        List<Func<MdsMap, MdsMap>> changes = [];
        var trial = new MdsMap { FsName = name, MaxMds = 1 };
        for (var i = 1; i < arguments.Length; i += 2)
        {
            var (change, _) = ReadSetting(call, trial, arguments[i], arguments[i + 1]);
            trial = change(trial);
            changes.Add(change);
        }

        if (call.Arguments.Flag("recover"))
        {
            // Mark rank 0 as failed, so that an MDS replays it. For a new rank, it would overwrite the existing root directory.
            changes.Add(static map => map with { In = [0], Failed = [0], Flags = map.Flags | MdsMapFlags.NotJoinable });
        }

        return changes;
    }

    private (Func<MdsMap, MdsMap> Change, string Status) ReadSetting(CommandCall call, MdsMap map, string variable, string value) =>
        FsSettings.Read(map, variable, value, call.Arguments.Flag("yes_i_really_really_mean_it"), writer.Release);

    private long FindPool(string name) => writer.PendingOsdMap.FindPool(name)
        ?? (long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            && writer.PendingOsdMap.FindPool(id) is not null
            ? id
            : throw new CommandException(Errno.NotFound, $"pool '{name}' does not exist"));

    private void CheckPool(long id, string name, FsPools.Use use, CommandCall call) =>
        FsPools.Check(id, name, writer.PendingOsdMap, use, call.Arguments.Flag("force"));

    private string? UserOf(long pool) => Pending.Map.Filesystems
        .FirstOrDefault(filesystem => filesystem.MdsMap.MetadataPool == pool || filesystem.MdsMap.DataPools.Contains(pool))?.MdsMap.FsName;

    // As in Ceph, a metadata pool is recovered first, and gets more PGs than its small size would warrant.
    private void TuneMetadata(long id)
    {
        var osds = writer.PendingOsdMap;
        var pool = osds.NewPools[id];
        pool = PoolSetCommands.With(pool, RecoveryPriority, PoolOption.Of(5L));
        pool = PoolSetCommands.With(pool, PgCountMin, PoolOption.Of(16L));
        osds.NewPools[id] = PoolSetCommands.With(pool, AutoscaleBias, PoolOption.Of(4.0));
    }

    private string BulkHint(long id, string name)
    {
        var pool = writer.PendingOsdMap.FindPool(id)!;
        return pool.AutoscaleMode == PgAutoscaleMode.On && (pool.Flags & PoolFlags.Bulk) == 0
            ? $"  Pool '{name}' (id '{id}') has pg autoscale mode 'on' but is not marked as bulk.\n  Consider setting the flag by running\n"
                + $"    # ceph osd pool set {name} bulk true\n"
            : "";
    }

    private CommandOutcome Remove(CommandCall call)
    {
        var name = call.Arguments.String("fs_name");
        if (Pending.Find(name) is not { } filesystem)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"filesystem '{name}' does not exist"));
        }

        if (filesystem.MdsMap.Up.Count > 0)
        {
            throw new CommandException(
                Errno.Invalid, "all MDS daemons must be inactive/failed before removing filesystem. See `ceph fs fail`.");
        }

        if (!call.Arguments.Flag("yes_i_really_mean_it"))
        {
            throw new CommandException(
                Errno.PermissionDenied,
                $"this is a DESTRUCTIVE operation and will make data in your filesystem permanently inaccessible.  "
                + "Add --yes-i-really-mean-it if you are sure you wish to continue.");
        }

        foreach (var gid in filesystem.MdsMap.Daemons.Keys.ToList())
        {
            writer.Fail(gid);
        }

        Pending.Remove(filesystem.Id);
        return CommandOutcome.AfterCommit("");
    }

    private CommandOutcome FailFilesystem(CommandCall call)
    {
        if (!writer.CanChangeOsdMap)
        {
            return CommandOutcome.Retry;
        }

        var filesystem = Find(Pending, call);
        Pending.ChangeFilesystem(filesystem.Id, static map => map with { Flags = map.Flags | MdsMapFlags.NotJoinable });
        foreach (var gid in filesystem.MdsMap.Daemons.Keys.ToList())
        {
            writer.Fail(gid);
        }

        return CommandOutcome.AfterCommit(
            $"{filesystem.MdsMap.FsName} marked not joinable; MDS cannot join the cluster. All MDS ranks marked failed.");
    }

    private CommandOutcome Reset(CommandCall call)
    {
        var filesystem = Find(Pending, call);
        if (filesystem.MdsMap.Daemons.Count > 0)
        {
            throw new CommandException(
                Errno.Invalid,
                "all MDS daemons must be inactive before resetting filesystem: "
                + "set the cluster_down flag and use `ceph mds fail` to make this so");
        }

        if (!call.Arguments.Flag("yes_i_really_mean_it"))
        {
            throw new CommandException(
                Errno.PermissionDenied,
                "this is a potentially destructive operation, only for use by experts in disaster recovery.  "
                + "Add --yes-i-really-mean-it if you are sure you wish to continue.");
        }

        Pending.ChangeFilesystem(filesystem.Id, static map => map with
        {
            In = [0],
            Failed = [0],

            // A rank that is created again gets a new inode table, and would reuse the inode numbers of existing files.
            Stopped = [.. map.In.Union(map.Stopped).Where(static rank => rank != 0).Order()],
            Damaged = [],
            MaxMds = 1,
            Flags = map.Flags & ~MdsMapFlags.NotJoinable,
        });
        return CommandOutcome.AfterCommit("");
    }

    private CommandOutcome Set(CommandCall call)
    {
        var filesystem = Find(Pending, call);
        var variable = call.Arguments.String("var");
        Refuse.If(
            variable == FsSettings.MultimdsSnaps && call.Arguments.Find("confirm") != "--yes-i-am-really-a-mds",
            Errno.PermissionDenied,
            $"only an MDS may set {variable}");
        var (change, status) = ReadSetting(call, filesystem.MdsMap, variable, call.Arguments.String("val"));
        var changed = change(filesystem.MdsMap);
        if (!changed.Flags.HasFlag(MdsMapFlags.AllowStandbyReplay))
        {
            // Standby-replay daemons restart as ordinary standbys.
            foreach (var follower in filesystem.MdsMap.Daemons.Values.Where(static info => info.State == MdsState.StandbyReplay).ToList())
            {
                writer.Fail(follower.Gid);
            }
        }

        Pending.ChangeFilesystem(filesystem.Id, change);
        return CommandOutcome.AfterCommit(status);
    }

    private CommandOutcome SetFlag(CommandCall call)
    {
        var isOn = FsSettings.IsTrue(call.Arguments.String("val"));
        if (call.Arguments.String("flag_name") != "enable_multiple")
        {
            throw new CommandException(Errno.Invalid, $"Unknown flag '{call.Arguments.String("flag_name")}'");
        }

        Pending.Change(map => map with { EnableMultiple = isOn, EverEnabledMultiple = map.EverEnabledMultiple || isOn });
        return CommandOutcome.AfterCommit("");
    }

    private CommandOutcome AddDataPool(CommandCall call)
    {
        if (!writer.CanChangeOsdMap)
        {
            return CommandOutcome.Retry;
        }

        var filesystem = Find(Pending, call);
        var name = call.Arguments.String("pool");
        var pool = FindPool(name);
        if (filesystem.MdsMap.DataPools.Contains(pool))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"data pool {pool} is already on fs {filesystem.MdsMap.FsName}"));
        }

        if (UserOf(pool) is { } user)
        {
            throw new CommandException(Errno.Invalid, $"pool '{name}' is already in use by filesystem '{user}'");
        }

        CheckPool(pool, name, FsPools.Use.Data, call);
        FsPools.Tag(writer, pool, "data", filesystem.MdsMap.FsName);
        Pending.ChangeFilesystem(filesystem.Id, map => map with { DataPools = [.. map.DataPools, pool] });
        return CommandOutcome.AfterCommit($"{BulkHint(pool, name)}added data pool {pool} to fsmap");
    }

    private CommandOutcome RemoveDataPool(CommandCall call)
    {
        var filesystem = Find(Pending, call);
        var pool = FindPool(call.Arguments.String("pool"));
        if (filesystem.MdsMap.DataPools.FirstOrDefault(-1) == pool)
        {
            throw new CommandException(Errno.Invalid, "cannot remove default data pool");
        }

        if (!filesystem.MdsMap.DataPools.Contains(pool))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"data pool {pool} is not on fs {filesystem.MdsMap.FsName}"));
        }

        Pending.ChangeFilesystem(filesystem.Id, map => map with { DataPools = [.. map.DataPools.Where(each => each != pool)] });
        return CommandOutcome.AfterCommit($"removed data pool {pool} from fsmap");
    }

    private CommandOutcome SetDefault(CommandCall call)
    {
        var name = call.Arguments.String("fs_name");
        var filesystem = Pending.Find(name) ?? throw new CommandException(Errno.NotFound, $"filesystem '{name}' does not exist");
        Pending.Change(map => map with { DefaultFilesystem = filesystem.Id });
        return CommandOutcome.AfterCommit("");
    }

    private CommandOutcome FailDaemon(CommandCall call)
    {
        if (!writer.CanChangeOsdMap)
        {
            return CommandOutcome.Retry;
        }

        var who = call.Arguments.String("role_or_gid");
        if (PendingFsMap.Resolve(Pending.Map, who) is not { } info)
        {
            // Pacific prints both messages, without a space between them.
            return CommandOutcome.Reply(CommandResult.FromStatus(
                $"MDS named '{who}' does not exist, or is not up"
                + $"MDS named '{who}' does not exist, is not up or you lack the permission to see."));
        }

        writer.Fail(info.Gid);
        return CommandOutcome.AfterCommit($"failed mds gid {info.Gid}");
    }

    private CommandOutcome RemoveDaemon(CommandCall call)
    {
        var gid = (ulong)call.Arguments.Integer("gid");
        if (Pending.FindMds(gid) is not { } info)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"mds gid {gid} does not exist"));
        }

        if (info.Rank >= 0 && info.State != MdsState.StandbyReplay)
        {
            throw new CommandException(Errno.Busy, $"cannot remove active mds.{info.Name} rank {info.Rank}");
        }

        Pending.Fail(gid, 0);
        return CommandOutcome.AfterCommit($"removed mds gid {gid}");
    }

    private CommandOutcome Repaired(CommandCall call)
    {
        var (filesystem, rank) = Role(call);
        if (!filesystem.MdsMap.Damaged.Contains(rank))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"nothing to do: rank is not damaged"));
        }

        Pending.ChangeFilesystem(filesystem.Id, map => map with
        {
            Damaged = [.. map.Damaged.Where(each => each != rank)],
            Failed = map.In.Contains(rank) ? [.. map.Failed.Append(rank).Order()] : map.Failed,
        });
        return CommandOutcome.AfterCommit($"repaired: restoring rank {filesystem.Id}:{rank}");
    }

    private CommandOutcome RemoveFailed(CommandCall call)
    {
        if (!call.Arguments.Flag("yes_i_really_mean_it"))
        {
            throw new CommandException(
                Errno.PermissionDenied,
                "WARNING: this can make your filesystem inaccessible! Add --yes-i-really-mean-it if you are sure you wish to continue.");
        }

        var (filesystem, rank) = Role(call);
        Pending.ChangeFilesystem(filesystem.Id, map => map with { Failed = [.. map.Failed.Where(each => each != rank)] });
        return CommandOutcome.AfterCommit($"removed failed mds.{filesystem.Id}:{rank}");
    }

    private (Filesystem Filesystem, int Rank) Role(CommandCall call)
    {
        var role = call.Arguments.String("role");
        return PendingFsMap.ParseRole(Pending.Map, role) ?? throw new CommandException(Errno.Invalid, $"invalid role '{role}'");
    }

    public static Filesystem Find(PendingFsMap pending, CommandCall call, string argument = "fs_name")
    {
        var name = call.Arguments.String(argument);
        return pending.Find(name) ?? throw new CommandException(Errno.NotFound, $"Filesystem not found: '{name}'");
    }
}
