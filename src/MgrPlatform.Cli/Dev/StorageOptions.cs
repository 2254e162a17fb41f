using System.CommandLine;
using System.Numerics;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.DevHost;

namespace MgrPlatform.Cli.Dev;

/// <summary>The options of <c>mgrp dev</c> and <c>mgrp module dev</c> that choose the OSDs and their data.</summary>
internal sealed class StorageOptions
{
    private const int MaxOsds = 3000;

    private readonly Option<string> _from = new("--from")
    {
        Description = "Start a replica of the cluster in this snapshot, support bundle or 'ceph report'", HelpName = "file",
    };

    private readonly Option<int?> _osds = new("--osds")
    {
        Description = $"Number of simulated OSDs, 0 to {MaxOsds}; above {DevOptions.MaxRecordedOsds}, a cluster with racks, device "
            + "classes and data is generated [default: the existing number, or 3]",
        HelpName = "n",
    };

    private readonly Option<int?> _pgs = new("--pgs")
    {
        Description = "Generate a cluster with this many PGs in all, a power of two; needs --osds", HelpName = "n",
    };

    private readonly Option<string> _dbSize = new("--db-size")
    {
        Description = "Generate a cluster in which each HDD has a DB device of this size, such as 300G; needs --osds", HelpName = "size",
    };

    private readonly Option<string> _speed = new("--backfill-speed")
    {
        Description = "Bytes per second for each OSD of a replica or generated cluster: 200M, 0 or instant", HelpName = "speed",
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_from);
        command.Options.Add(_osds);
        command.Options.Add(_pgs);
        command.Options.Add(_dbSize);
        command.Options.Add(_speed);
    }

    /// <exception cref="CommandLineException">A value is out of range, or the options contradict each other.</exception>
    public DevOptions Apply(ParseResult parsed, DevOptions options)
    {
        var from = parsed.GetValue(_from);
        var osds = parsed.GetValue(_osds);
        var pgs = parsed.GetValue(_pgs);
        if (osds is < 0 or > MaxOsds)
        {
            throw new CommandLineException($"--osds must be 0 to {MaxOsds}, not {osds}");
        }

        if (from is not null && (osds ?? pgs) is not null)
        {
            throw new CommandLineException("a snapshot has its own OSDs and PGs; omit --osds and --pgs, or omit --from");
        }

        if (pgs is { } count && (count is < ClusterGenerator.MinPgs or > ClusterGenerator.MaxPgs || !BitOperations.IsPow2(count)))
        {
            throw new CommandLineException(
                $"--pgs must be a power of two from {ClusterGenerator.MinPgs} to {ClusterGenerator.MaxPgs}, not {count}");
        }

        if (pgs is not null && (osds ?? 0) < ClusterGenerator.MinOsds)
        {
            throw new CommandLineException($"--pgs needs --osds {ClusterGenerator.MinOsds} or more");
        }

        return options with
        {
            Snapshot = from,
            Osds = osds,
            Pgs = pgs,
            DbSize = parsed.GetValue(_dbSize) is { } size ? ParseDbSize(size, osds) : null,
            BackfillSpeed = parsed.GetValue(_speed) is { } speed ? ByteAmount.ParseSpeed(speed) : null,
        };
    }

    private static ulong ParseDbSize(string text, int? osds)
    {
        if ((osds ?? 0) < ClusterGenerator.MinOsds)
        {
            throw new CommandLineException($"--db-size needs --osds {ClusterGenerator.MinOsds} or more");
        }

        return ByteAmount.ParseSize(text) is >= ClusterGenerator.MinDbSize and <= ClusterGenerator.MaxDbSize and var bytes
            ? (ulong)bytes
            : throw new CommandLineException($"--db-size must be a size from 4G to 4T, not '{text}'");
    }
}
