namespace MgrPlatform.Plugins.Diagnose.FileSystems;

/// <summary>Finds the ranks that have no working MDS, or that are damaged.</summary>
internal static class Ranks
{
    private const string KeepJournal = "Do not reset the journal or the file system before you have exported the journal.";

    private static readonly string[] ShortageChecks = ["MDS_INSUFFICIENT_STANDBY", "MDS_UP_LESS_THAN_MAX"];
    private static readonly string[] OutageChecks = ["MDS_ALL_DOWN", "FS_DEGRADED", "FS_WITH_FAILED_MDS", .. ShortageChecks];

    public static List<Finding> Find(FileSystem system, int standbys, MdsReports reports)
    {
        List<Finding> findings =
        [
            .. system.Damaged.Select(rank => DescribeDamagedRank(system, rank)),
            .. system.Daemons.Where(static mds => mds.LaggySince is not null).Select(mds => DescribeLaggy(system, mds)),
        ];
        var isClosed = system.MaxMds == 0 || (system.LacksMds && !system.IsJoinable);
        if (isClosed)
        {
            findings.Add(DescribeClosed(system));
        }

        if (system.LacksMds && (standbys == 0 || !isClosed))
        {
            findings.Add(DescribeVacant(system, standbys));
        }

        var shortage = Math.Max(system.StandbysWanted, 0) + Math.Max(system.MaxMds - system.Daemons.Count, 0) - standbys;
        if (findings.Count == 0 && shortage > 0)
        {
            var cause = $"File system {system.Name} lacks {Wording.Count(shortage, "MDS")} for its max_mds and standby_count_wanted.";
            findings.Add(new Finding("FS_NO_STANDBY", Harm.LostRedundancy, system.Name, cause)
            {
                Advice = "Start the MDS daemons that have stopped, or add more.",
                Explains = ShortageChecks,
            });
        }

        findings.AddRange(system.Daemons.SelectMany(mds => FindDamage(system, mds, reports)));
        return findings;
    }

    private static Finding DescribeVacant(FileSystem system, int standbys)
    {
        var ranks = Wording.Named("rank", system.Failed.DefaultIfEmpty(0).Select(static rank => $"{rank}"));
        return new Finding("FS_NO_MDS", Harm.BlockedIo, system.Name, $"File system {system.Name} has no MDS for {ranks}.")
        {
            Evidence = [standbys == 0 ? "There is no standby." : $"{Wording.Count(standbys, "standby")} did not take over yet."],
            Affects = system.ClientsWait,
            Advice = standbys == 0
                ? "Start an MDS. If it exits again, read its log."
                : Wording.Wait(TimeSpan.FromSeconds(30), "none has", "compare their compat and join_fscid with the rest of 'ceph fs dump'"),
            Explains = OutageChecks,
        };
    }

    private static Finding DescribeClosed(FileSystem system)
    {
        string?[] commands =
        [
            system.MaxMds == 0 ? Wording.Ceph("fs set", system.Name, "down", "false") : null,
            system.IsJoinable ? null : Wording.Ceph("fs set", system.Name, "joinable", "true"),
        ];
        return new Finding("FS_NOT_JOINABLE", Harm.BlockedIo, system.Name, $"File system {system.Name} was taken down by a command.")
        {
            Affects = system.ClientsWait,
            Advice = "If the upgrade or the repair is over, and no recovery tool is running, let the MDSs join again.",
            Fix = system.Damaged.Count == 0 ? Wording.Chain(commands.OfType<string>()) : null,
            Explains = OutageChecks,
        };
    }

    private static Finding DescribeLaggy(FileSystem system, Mds mds) =>
        new("MDS_UNRESPONSIVE", Harm.BlockedIo, mds.Name, $"{mds.Name} has stopped reporting, and no standby has taken rank {mds.Rank}.")
        {
            Evidence = [$"The monitors marked it laggy at {mds.LaggySince:u}, in the state {mds.State}."],
            Affects = system.ClientsWait,
            Advice = $"Start {mds.Name} or another MDS. If it is still running, check its memory and its network.",
            Explains = OutageChecks,
        };

    private static Finding DescribeDamagedRank(FileSystem system, int rank) =>
        new("MDS_RANK_DAMAGED", Harm.BlockedIo, $"{system.Name}:{rank}", $"Rank {rank} of file system {system.Name} is marked damaged.")
        {
            Affects = system.ClientsWait,
            Advice = $"No MDS takes a damaged rank. The log of its last MDS names the metadata that it could not read. "
                + $"Once that is readable again, 'ceph mds repaired' lets an MDS take the rank. {KeepJournal}",
            Link = FileSystem.DisasterRecovery,
            Explains = ["MDS_DAMAGE", "MDS_ALL_DOWN", "FS_DEGRADED", "MDS_UP_LESS_THAN_MAX"],
        };

    private static IEnumerable<Finding> FindDamage(FileSystem system, Mds mds, MdsReports reports)
    {
        if (reports.Of(mds, "MDS_DAMAGE").Count > 0)
        {
            yield return new Finding("MDS_METADATA_DAMAGED", Harm.BlockedIo, mds.Name, $"{mds.Name} has found damaged metadata.")
            {
                Affects = $"The damaged files and directories of file system {system.Name} can return I/O errors.",
                Advice = $"List the damage, which needs the capability mds 'allow *'. {KeepJournal}",
                Fix = Wording.Ceph("tell", mds.Name, "damage", "ls"),
                Link = FileSystem.DisasterRecovery,
                Explains = ["MDS_DAMAGE"],
            };
        }

        if (reports.Of(mds, "MDS_READ_ONLY").Count > 0)
        {
            var cause = $"{mds.Name} is read-only, after a failed write to its pools or the command force_readonly.";
            yield return new Finding("MDS_READ_ONLY", Harm.BlockedIo, mds.Name, cause)
            {
                Affects = $"Changes to file system {system.Name} fail.",
                Advice = $"Find the write error in the log of {mds.Name}. Fix its cause, and then restart the MDS.",
                Explains = reports.Explain(mds, "MDS_READ_ONLY", MdsReports.Trim),
            };
        }
    }
}
