using static MgrPlatform.Placement.Runbooks.Operation;
using static MgrPlatform.Placement.Runbooks.Verb;

namespace MgrPlatform.Placement.Runbooks;

/// <summary>What the commands of deployment tools do to Ceph's daemons.</summary>
internal static class ToolTable
{
    /// <returns>Null for a command that is not in the table.</returns>
    public static Operation[]? Translate(ToolLine line) => line.Words switch
    {
        ["sleep", ..] => Do(Sleep, new Target()),
        ["reboot"] or ["reboot", "now"] or ["systemctl", "reboot"] or ["init", "6"] => Do(Reboot, On(line.Host)),
        ["poweroff" or "halt"] or ["systemctl", "poweroff" or "halt"] or ["init", "0"] => Do(Stop, On(line.Host)),
        ["shutdown", ..] when !line.Has("c") => Do(line.Has("r") || line.Has("reboot") ? Reboot : Stop, On(line.Host)),
        ["reboot", _, ..] => Do(Reboot, line.Words.Skip(1).Select(Named)),
        ["remove", _, ..] => [.. Do(Drain, line.Words.Skip(1).Select(Named)), .. Do(AwaitDrain, new Target())],
        [var action, _, ..] when VerbOf(action) is { } verb => Do(verb, line.Words.Skip(1).Select(Named)),
        ["systemctl", .. var rest] => Systemd(line, rest),
        ["service", var unit, "start" or "stop" or "restart" or "status"] when unit.StartsWith("ceph", StringComparison.Ordinal) =>
            Systemd(line, [line.Words[2], unit]),
        ["killall" or "pkill", _, ..] when !line.HasOptionsBesides("9", "15", "KILL", "TERM") =>
            Systemd(line, ["stop", .. line.Words.Skip(1)]),
        ["ceph", "orch", .. var rest] => Orchestrator(line, rest),
        ["cephadm", "unit", var action] when VerbOf(action) is { } verb && NamedDaemon(line) is { } daemon => Do(verb, daemon),
        ["cephadm", "rm-daemon"] when NamedDaemon(line) is { } daemon => KeepDown(daemon),
        ["pveceph", .. var rest] => Proxmox(line, rest),
        ["microceph", .. var rest] => line.Has("dry-run") || line.Has("check-only") ? [] : MicroCeph(line, rest),
        ["snap", var action, "microceph" or "microceph.osd" or "microceph.mon" or "microceph.mgr" or "microceph.mds"]
            when VerbOf(action) is { } verb => Snap(line, verb),
        ["kubectl", .. var rest] => line.Has("dry-run") ? [] : Rook(line, [.. rest.SelectMany(static word => word.Split('/'))]),
        _ => Disks(line),
    };

    private static Operation[]? Systemd(ToolLine line, string[] words) => words switch
    {
        ["enable", .. var units] when line.Has("now") => BringUp(units.Select(unit => DaemonNames.OfUnit(unit, line))),
        ["disable" or "mask", .. var units] when line.Has("now") => KeepDown(units.Select(unit => DaemonNames.OfUnit(unit, line))),
        ["enable" or "unmask", .. var units] => Do(Enable, DaemonNames.OfCephUnits(units, line)),
        ["disable" or "mask", .. var units] => Do(Disable, DaemonNames.OfCephUnits(units, line)),
        [var action, .. var units] when VerbOf(action) is { } verb => Do(verb, units.Select(unit => DaemonNames.OfUnit(unit, line))),
        _ => null,
    };

    private static Operation[] Snap(ToolLine line, Verb verb)
    {
        var daemons = new Target(line.Words[2].Split('.').ElementAtOrDefault(1), Place: line.Host);
        return verb switch
        {
            Stop when line.Has("disable") => KeepDown(daemons),
            Start when line.Has("enable") => BringUp(daemons),
            _ => Do(verb, daemons),
        };
    }

    private static Operation[]? Orchestrator(ToolLine line, string[] words) => words switch
    {
        ["daemon", "add", "osd", var disks] when disks.Split(':') is [var host, _] && !disks.Contains(',') => Do(Create, On(host)),
        ["daemon", "redeploy", var name] => Do(Restart, Target.Daemon(name)),
        ["daemon", var action, var name] when VerbOf(action) is { } verb => Do(verb, Target.Daemon(name)),

        // For an OSD, this removes only the container.
        ["daemon", "rm", .. var names] =>
            [.. names.Select(Target.Daemon).SelectMany(static daemon => daemon.Type == "osd" ? KeepDown(daemon) : Do(Remove, daemon))],

        // Even with --force, cephadm waits for safe-to-destroy.
        ["osd", "rm", not ("status" or "stop"), ..] =>
            Do(line.Has("replace") ? DrainForReplacement : Drain, words.Skip(2).Select(Target.Osd)),
        ["host", "ok-to-stop", var host] => Do(CheckStop, On(host)),
        ["host", "drain", var host] => Do(Drain, On(host)),
        ["host", "rm", var host] when line.Has("offline") && line.Has("force") => [.. Do(Remove, On(host)), RemoveBucket(host)],
        ["host", "rm", var host] when line.Has("rm-crush-entry") => [.. Do(RequireDrained, On(host)), RemoveBucket(host)],
        ["host", "rm", var host] => line.Has("force") ? [] : Do(RequireDrained, On(host)),
        ["host", "maintenance", "enter", var host] => [Ceph("osd", "set-group", "noout", BucketOf(host)), .. KeepDown(On(host))],
        ["host", "maintenance", "exit", var host] =>
            [.. line.Has("offline") ? [] : BringUp(On(host)), Ceph("osd", "unset-group", "noout", BucketOf(host))],
        ["device", "zap", var host, var disk] => Do(RequireDrained, Disk(host, disk)),
        ["stop" or "start", var service] when !service.StartsWith("osd", StringComparison.Ordinal) && VerbOf(words[0]) is { } verb =>
            Do(verb, Target.Daemon(service)),
        _ => null,
    };

    private static Operation[]? Proxmox(ToolLine line, string[] words) => words switch
    {
        ["osd", "destroy", _] or ["destroyosd", _] => [.. Do(RequireUnused, Target.Osd(words[^1])), .. Do(Remove, Target.Osd(words[^1]))],
        ["osd", "create", ..] or ["createosd", ..] => Do(Create, new Target()),
        ["mon" or "mgr" or "mds", "destroy", var id] => Do(Remove, new Target(words[0], id)),
        ["destroymon" or "destroymgr", var id] => Do(Remove, new Target(words[0][^3..], id)),
        [var action, ..] when VerbOf(action) is { } verb => (line.Value("service") ?? words.ElementAtOrDefault(1))?.Split('.', 2) switch
        {
            null or ["ceph", ..] => Do(verb, On(line.Host)),
            [var type, not "target" and var id] => Do(verb, new Target(type, id)),
            var all => Do(verb, new Target(all[0], Place: line.Host)),
        },
        _ => null,
    };

    private static Operation[]? MicroCeph(ToolLine line, string[] words) => words switch
    {
        // This option also changes the pools' CRUSH rule.
        ["disk", "remove", _] when line.Has("confirm-failure-domain-downgrade") => null,
        ["disk", "remove", var osd] when line.Has("bypass-safety-checks") => Do(Remove, Target.Osd(osd)),

        // It stops the OSD before the data has moved, and only the purge waits for safe-to-destroy.
        ["disk", "remove", var osd] =>
            [.. Do(Drain, Target.Osd(osd)), Ceph("osd", "out", osd), .. Do(Stop, Target.Osd(osd)), .. Do(AwaitDrain, new Target())],
        ["disk", "add", _] => Do(Create, new Target()),
        ["cluster", "remove", var host] when !line.Has("force") => [.. Do(RequireDrained, On(host)), .. Do(Remove, On(host))],
        ["cluster", "maintenance", "enter", var host] =>
        [
            .. line.Has("set-noout", byDefault: true) ? [Ceph("osd", "set", "noout")] : Array.Empty<Operation>(),
            .. line.Has("stop-osds") ? KeepDown(new Target("osd", Place: host)) : [],
        ],
        ["cluster", "maintenance", "exit", var host] => [Ceph("osd", "unset", "noout"), .. BringUp(new Target("osd", Place: host))],
        _ => null,
    };

    private static Operation[]? Rook(ToolLine line, string[] words) => words switch
    {
        ["scale", var kind, .. var names] when DaemonNames.IsDeployment(kind) && line.Value("replicas") is ("0" or "1") and var replicas =>
            replicas == "0" ? KeepDown(DaemonNames.OfDeployments(names, line)) : BringUp(DaemonNames.OfDeployments(names, line)),
        ["delete", var kind, .. var names] when DaemonNames.IsDeployment(kind) => KeepDown(DaemonNames.OfDeployments(names, line)),
        ["rollout", "restart", var kind, .. var names] when DaemonNames.IsDeployment(kind) =>
            Do(Restart, DaemonNames.OfDeployments(names, line)),
        ["drain", var node] => KeepDown(On(node)),
        ["uncordon", var node] => BringUp(On(node)),
        ["rook-ceph", "rook", "purge-osd", var ids] when ids.Split(',').Select(OsdIfDown).ToList() is var osds => line.Has("force")
            ? Do(Remove, osds)
            : [.. Do(DrainForReplacement, osds), .. Do(AwaitDrain, new Target()), .. Do(Remove, osds)],
        _ => null,
    };

    private static Operation[]? Disks(ToolLine line) => line.Words switch
    {
        ["ceph-volume", "lvm", "zap"] when line.Value("osd-id") is { } id => Do(Erase, Target.Osd(id)),
        ["ceph-volume", "lvm", "zap", _, ..] => Do(Erase, line.Words.Skip(3).Select(disk => Disk(line.Host, disk))),
        ["ceph-volume", "lvm", "create" or "prepare", ..] => Do(Create, new Target("osd", line.Value("osd-id"))),
        ["ceph-volume", "lvm", "activate"] when line.Has("all") => Do(Start, new Target("osd", Place: line.Host)),
        ["ceph-volume", "lvm", "activate", var id, ..] => Do(Start, Target.Osd(id)),
        ["wipefs", var disk] when line.Has("a") || line.Has("all") || line.Has("af") => Do(Erase, Disk(line.Host, disk)),
        ["sgdisk", var disk] when line.Has("zap-all") || line.Has("Z") => Do(Erase, Disk(line.Host, disk)),
        ["rm", var path] when DaemonNames.OfDataFolder(path) is { } daemon => Do(daemon.Type == "osd" ? Erase : Stop, daemon),
        _ => null,
    };

    private static Verb? VerbOf(string action) => action switch
    {
        "stop" => Stop,
        "start" => Start,
        "restart" => Restart,
        _ => null,
    };

    private static Operation[] Do(Verb verb, params IEnumerable<Target> targets) =>
        [.. targets.Distinct().Where(static one => !DaemonNames.IsAuxiliary(one.Type)).Select(target => new Operation(verb, target))];

    private static Operation[] KeepDown(params IEnumerable<Target> targets) => Also(Disable, Do(Stop, targets));

    private static Operation[] BringUp(params IEnumerable<Target> targets) => Also(Enable, Do(Start, targets));

    private static Operation[] Also(Verb verb, Operation[] first) => [.. first, .. first.Select(one => one with { Verb = verb })];

    private static Target OsdIfDown(string id) => Target.Osd(id) with { IsOnlyIfDown = true };

    private static Operation RemoveBucket(string host) => Ceph("osd", "crush", "rm", BucketOf(host));

    private static string BucketOf(string host) => host.Split('.')[0];

    private static Target On(string host) => new(Place: host);

    private static Target Disk(string host, string path) => new("osd", Place: host, Device: path);

    private static Target Named(string name) =>
        name.Split('.') is ["osd" or "mon" or "mgr" or "mds", _, ..] ? Target.Daemon(name) : On(name);

    private static Target? NamedDaemon(ToolLine line) => (line.Value("name") ?? line.Value("n")) is { } name ? Target.Daemon(name) : null;
}
