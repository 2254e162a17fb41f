using System.Globalization;
using MgrPlatform.DevHost;

namespace MgrPlatform.Cli.Dev;

/// <summary>The commands that control a dev cluster's daemons and their data. The terminal and the modules' tests both use them.</summary>
internal sealed class DevPrompt(LocalCluster cluster)
{
    private const string Help =
        "Type a cluster command, or one of these. 'exit' stops the cluster.\n"
        + "  stop osd.2, start osd.2       stop or start a daemon (also mgr.y, mon.a ...)\n"
        + "  stop host NAME                stop or start a host's daemons (also rack ...)\n"
        + "  failover                      make a standby manager active\n"
        + "  latency osd.2 250             make an OSD report a latency, in ms\n"
        + "  counter osd.0 osd.op_w 500    set a perf counter\n"
        + "  hold, play                    pause or resume simulated counters and traffic\n"
        + "  document df [FILE]            show a document that modules read, or replace it";

    private const string ReplicaHelp =
        "  fill POOL 10%                 write a part of its capacity, or a size like 2T\n"
        + "  backfill 200M                 set bytes per OSD and second; also 0, instant\n"
        + "  deletion 20M                  the same for deleting moved PGs; also auto";

    private readonly WhatIf _whatIf = new(cluster);

    public static string HelpFor(LocalCluster cluster) => cluster.Replica is null ? Help : $"{Help}\n{ReplicaHelp}";

    /// <summary>The error for one of these commands with the wrong number of arguments.</summary>
    public static string UsageOf(string command)
    {
        var examples = $"{Help}\n{ReplicaHelp}".Split('\n').Skip(1).Where(line => line.Split(' ', ',').Contains(command));
        return $"wrong arguments for '{command}'; for example:\n{string.Join('\n', examples)}";
    }

    /// <returns>The output, or null if the command is one for the cluster.</returns>
    /// <exception cref="CommandLineException">The command's arguments are invalid.</exception>
    public async Task<string?> RunAsync(string[] words, CancellationToken cancellationToken)
    {
        return words switch
        {
            ["stop", var name] => await GroupOf("stop", name).StopAsync(name, cancellationToken),
            ["start", var name] => await GroupOf("start", name).StartAsync(name, cancellationToken),
            ["stop" or "start", "osd" or "mon" or "mgr" or "mds", var id] =>
                throw new CommandLineException($"a daemon's name is one word: {words[0]} {words[1]}.{id.Split('.')[^1]}"),
            ["stop" or "start", var type, var name] => await _whatIf.SwitchBucketAsync(type, name, words[0] == "start", cancellationToken),
            ["fill", var pool, var amount] => await _whatIf.FillAsync(pool, amount, cancellationToken),
            ["fill", ..] => throw new CommandLineException("fill takes a pool and an amount: fill rbd 10%"),
            ["backfill"] or ["backfill", _] => await _whatIf.SetBackfillAsync(words.ElementAtOrDefault(1)),
            ["deletion"] or ["deletion", _] => await _whatIf.SetDeletionAsync(words.ElementAtOrDefault(1)),
            ["latency", var name, var figure] => cluster.Storage.SetLatency(OsdName(name), Milliseconds(figure)),
            ["counter", var name, var path, var figure] => cluster.Storage.SetCounter(OsdName(name), path, figure),
            ["document", var name] => DevDocuments.Show(cluster, name),
            ["document", var name, var file] => DevDocuments.Pin(cluster, name, file),
            ["hold" or "play"] => SetHeld(words[0] == "hold"),
            ["failover"] => $"{await DevFailover.RunAsync(cluster, cancellationToken)} is active",
            ["help"] => HelpFor(cluster),
            _ => null,
        };
    }

    /// <summary>Ceph's commands also accept an OSD's bare number.</summary>
    private static string OsdName(string name) => name.All(char.IsAsciiDigit) ? $"osd.{name}" : name;

    private static uint Milliseconds(string figure) =>
        uint.TryParse(figure, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= 3_600_000
            ? number
            : throw new CommandLineException($"'{figure}' is not a latency; use whole milliseconds up to an hour: latency osd.2 250");

    private string SetHeld(bool isHeld)
    {
        cluster.Storage.Playback.IsHeld = isHeld;
        return $"counters and traffic {(isHeld ? "paused" : "resumed")}";
    }

    private IDaemonGroup GroupOf(string command, string name)
    {
        IDaemonGroup[] groups = [cluster.Monitors, cluster.Managers, cluster.Storage];
        var all = string.Join(", ", groups.Where(static group => group.Names.Count > 0).Select(static group => group.Summary));
        var hint = name.Split('.')[0] switch
        {
            "osd" or "mon" or "mgr" or "mds" => "",
            _ when OsdName(name) != name => $"; for an OSD, type '{command} {OsdName(name)}'",
            _ when cluster.Managers.Modules.Any(module => module.Name == name) =>
                $"; for a module, type 'mgr module {(command == "start" ? "enable" : "disable")} {name}'",
            _ => $"; for a host, type '{command} host {(name == "host" ? "NAME" : name)}'",
        };
        return groups.FirstOrDefault(group => group.Names.Contains(name))
            ?? throw new CommandLineException($"unknown daemon {name}; this cluster has {all}{hint}");
    }
}
