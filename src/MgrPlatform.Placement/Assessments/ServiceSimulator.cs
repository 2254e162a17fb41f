using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Placement.Runbooks;
using MgrPlatform.Wire.Maps.Fs;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Follows the monitors, managers and file systems through a script.</summary>
internal sealed class ServiceSimulator(ClusterDaemons daemons)
{
    // By daemon, whether the script has left it running.
    private readonly Dictionary<string, bool> _running = [];
    private readonly HashSet<string> _removed = [];

    // 'fs fail' and 'fs set down' are each reverted only by their own command.
    private readonly HashSet<string> _failed = [];
    private readonly HashSet<string> _down = [];
    private readonly Dictionary<string, int> _maxMds = [];

    private HashSet<string> InitiallyDown => field ??=
    [
        .. daemons.Monitors.Except(daemons.FindQuorum() ?? daemons.Monitors),
        .. daemons.Mdss.Where(static mds => mds.LaggySince != default).Select(ClusterDaemons.NameOf),
    ];

    private IEnumerable<MdsMap> FileSystems => daemons.FsMap?.Filesystems.Select(static system => system.MdsMap) ?? [];

    private IEnumerable<string> Offline => _failed.Union(_down);

    public ServiceSimulator Copy()
    {
        var copy = new ServiceSimulator(daemons);
        _running.ToList().ForEach(entry => copy._running.Add(entry.Key, entry.Value));
        _maxMds.ToList().ForEach(entry => copy._maxMds.Add(entry.Key, entry.Value));
        copy._removed.UnionWith(_removed);
        copy._failed.UnionWith(_failed);
        copy._down.UnionWith(_down);
        return copy;
    }

    public bool RunsToday(string name) => !InitiallyDown.Contains(name);

    public bool IsRunning(string name) => _running.GetValueOrDefault(name, RunsToday(name));

    public void SetRunning(IEnumerable<string> names, bool isRunning)
    {
        foreach (var name in names.Except(_removed))
        {
            _running[name] = isRunning;
        }
    }

    public void Remove(params string[] names)
    {
        SetRunning(names, false);
        _removed.UnionWith(names);
    }

    /// <summary>What the script has made worse.</summary>
    public List<Reason> FindReasons()
    {
        Reason?[] reasons = _running.Count > 0 ? [JudgeMonitors(), JudgeStretchMode(), JudgeMdss(), JudgeManagers()] : [];
        var offline = Offline.Select(static name => Reason.Unsafe("fs_offline", $"File system '{name}' is offline, so its clients wait."));
        return [.. offline, .. reasons.OfType<Reason>()];
    }

    /// <summary>What would be wrong without these daemons, for their own services only. Nothing is changed.</summary>
    private List<Reason> FindReasonsWithout(string[] names, bool areRemoved)
    {
        var running = Array.FindAll(names, IsRunning);
        var removed = areRemoved ? names.Except(_removed).ToList() : [];
        SetRunning(running, false);
        _removed.UnionWith(removed);
        Reason?[] ofMonitors = Includes("mon.") ? [JudgeMonitors(), JudgeStretchMode()] : [];
        Reason?[] ofMdss = Includes("mds.") ? [.. FileSystems.Select(FindDegraded), JudgeMdss()] : [];
        _removed.ExceptWith(removed);
        SetRunning(running, true);
        return [.. ofMonitors.Concat(ofMdss).OfType<Reason>()];

        bool Includes(string prefix) => Array.Exists(names, name => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>While any file system is degraded, Ceph approves the stop of no MDS, not even of a standby.</summary>
    private Reason? FindDegraded(MdsMap system)
    {
        if (system.Failed.Count + system.Damaged.Count > 0 || _failed.Contains(system.FsName))
        {
            return Reason.Unsafe("fs_offline", $"File system '{system.FsName}' has a failed or damaged rank.");
        }

        return system.Daemons.Values.Any(static mds => mds.State is >= MdsState.Replay and <= MdsState.ClientReplay)
            ? Reason.NotSimulated($"'mds ok-to-stop' fails until file system '{system.FsName}' has recovered.")
            : null;
    }

    /// <returns>Null for a command that is about something else.</returns>
    /// <exception cref="CommandException">Ceph would refuse the command.</exception>
    public Outcome? Run(string[] words)
    {
        switch (words)
        {
            case ["mon", "rm" or "remove", var id] when daemons.MonMap is not null:
                Remove($"mon.{id}");
                return new(Reply: daemons.Monitors.Contains($"mon.{id}") ? "" : $"mon.{id} does not exist or has already been removed");
            case ["mon" or "mds", "ok-to-stop" or "ok-to-rm", _, ..]:
                string[] names = [.. words.Skip(2).Select(id => $"{words[0]}.{id}")];
                return names.Except(daemons.Names).Any() ? null : Answer($"{words[0]} {words[1]}", names, words[1] == "ok-to-rm");
            case ["mgr", "fail", var id] when daemons.KnowsManagers && !daemons.Managers.Contains($"mgr.{id}") && !id.All(char.IsDigit):
                return new(Reply: $"mgr.{id} does not exist");
            case ["mgr", "fail", ..]:
                return new();
            case ["mds", "fail", _, ..]:
                return new() { Reason = Failover("the MDS") };
            case ["fs", "fail", var name, ..]:
                _failed.Add(Find(name).FsName);
                return new();
            case ["fs", "rm" or "reset", var name, ..]:
                return Delete($"File system '{Find(name).FsName}' loses its MDS map, so its files become inaccessible.");
            case ["fs", "volume", "rm", var name, ..]:
                return Delete($"File system '{Find(name).FsName}' is deleted with its pools.");
            case ["fs", "set", var name, var setting, var value, ..]:
                return Set(Find(name).FsName, setting, value) ? new() : null;
            default:
                return null;
        }
    }

    public Outcome Answer(string check, string[] names, bool areRemoved = false)
    {
        var reasons = FindReasonsWithout(names, areRemoved);
        return new()
        {
            Reason = reasons.Find(static reason => reason.IsUnsafe) is { } harm
                ? Reason.Unsafe("check_failed", $"'{check}' fails: {harm.Text}")
                : reasons.Find(static reason => reason.IsGap),
        };
    }

    private static Outcome Delete(string text) => new() { Reason = Reason.Unsafe("data_deleted", text) };

    private static Reason Failover(string daemons) => Reason.Warning("mds_failover", $"CephFS clients pause until {daemons} is replaced.");

    private MdsMap Find(string name) => daemons.FsMap is null
        ? throw new NotSimulatedException("the file systems are unknown")
        : FileSystems.FirstOrDefault(system => system.FsName == name)
            ?? throw new CommandException(Errno.NotFound, $"there is no file system '{name}'");

    private bool Set(string name, string setting, string value)
    {
        switch (setting, ConfigValue.ParseBoolean(value))
        {
            case ("down", true):
                _down.Add(name);
                return true;
            case ("down", false):
                _down.Remove(name);
                return true;
            case ("cluster_down", false) or ("joinable", true):
                _failed.Remove(name);
                return true;
            case ("max_mds", _) when int.TryParse(value, out var ranks) && ranks > 0:
                _maxMds[name] = ranks;
                _down.Remove(name);
                return true;
            default:
                return setting is "standby_count_wanted" or "allow_standby_replay" || Offline.Contains(name);
        }
    }

    private Reason? JudgeMonitors()
    {
        var all = daemons.Monitors.ToList();
        var members = all.Except(_removed).ToList();
        var running = members.Count(IsRunning);
        var spare = running - (members.Count / 2) - 1;
        var spareBefore = all.Except(InitiallyDown).Count() - (all.Count / 2) - 1;
        var state = $"{running} of {Count(members.Count, "monitor")} running";
        return spare switch
        {
            _ when !all.Exists(_running.ContainsKey) => null,
            < 0 => Reason.Unsafe("no_quorum", $"With {state}, there is no quorum, so clients cannot connect and I/O soon stops."),
            _ when daemons.FindQuorum() is null => Reason.NotSimulated("It is unknown which monitors are in the quorum."),
            0 when spareBefore > 0 => Reason.Warning("quorum_at_risk", $"With {state}, the loss of one more ends the quorum."),
            _ => null,
        };
    }

    private Reason? JudgeStretchMode()
    {
        var sites = daemons.Monitors.GroupBy(name => string.Join(' ', daemons.BucketsOf(name)));
        return daemons.MonMap is { StretchMode: true } && sites.Any(site => site.Any(_running.ContainsKey) && !site.Any(IsRunning))
            ? Reason.NotSimulated("A site loses all its monitors. Degraded stretch mode, which can then restore I/O, is not simulated.")
            : null;
    }

    private Reason? JudgeManagers() => daemons.Managers.Any() && !daemons.Managers.Any(IsRunning)
        ? Reason.Warning("no_manager", "No manager is left, so PG states, 'ok-to-stop' and 'ceph orch' stop working. Client I/O continues.")
        : null;

    private Reason? JudgeMdss()
    {
        var standbys = daemons.FsMap?.Standbys.Values.Where(mds => IsRunning(ClusterDaemons.NameOf(mds))).ToList() ?? [];
        Reason? failover = null;
        foreach (var system in daemons.FsMap?.Filesystems.Where(system => !Offline.Contains(system.MdsMap.FsName)) ?? [])
        {
            var map = system.MdsMap;
            var isExclusive = map.Flags.HasFlag(MdsMapFlags.RefuseStandbyForAnotherFs);
            var isNeeded = map.Daemons.Values.ToLookup(mds => mds.Rank < _maxMds.GetValueOrDefault(map.FsName, int.MaxValue));
            standbys.AddRange(isNeeded[false].Where(mds => IsRunning(ClusterDaemons.NameOf(mds))));

            // A standby-replay daemon has the rank that it follows, and can take only that one.
            foreach (var rank in isNeeded[true].OrderBy(static mds => mds.State == MdsState.StandbyReplay).GroupBy(static mds => mds.Rank))
            {
                var holder = ClusterDaemons.NameOf(rank.First());
                if (IsRunning(holder) || InitiallyDown.Contains(holder))
                {
                    continue;
                }

                var standby = standbys.Find(mds => !isExclusive || mds.JoinFilesystem < 0 || mds.JoinFilesystem == system.Id);
                var isTaken = rank.Select(ClusterDaemons.NameOf).Any(IsRunning) || (standby is not null && standbys.Remove(standby));
                if (!isTaken || map.Flags.HasFlag(MdsMapFlags.NotJoinable))
                {
                    return Reason.Unsafe("fs_offline", $"No MDS can replace {holder}, so the clients of file system '{map.FsName}' wait.");
                }

                failover = Failover(holder);
            }
        }

        return failover;
    }
}
