using System.Globalization;
using MgrPlatform.Cli.Dev.Cluster;
using MgrPlatform.Monitor.Store;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Dev;

/// <summary>Lines that are typed while a dev cluster runs: they stop and start daemons, all else is sent to the cluster.</summary>
internal sealed class DevConsole(LocalCluster cluster, DevTerminal terminal)
{
    private const string Help =
        "Type any cluster command here, or one of these. Ctrl-C stops the cluster.\n"
        + "  stop osd.2, start osd.2       stop or start a daemon (also mgr.y, mon.a ...)\n"
        + "  stop host NAME                stop or start the daemons of a host (also rack ...)\n"
        + "  failover                      make a standby manager active\n"
        + "  latency osd.2 250             make an OSD report a latency, in ms\n"
        + "  counter osd.0 osd.op_w 500    set a perf counter\n"
        + "  hold, play                    pause or resume the simulated counters and traffic\n"
        + "  document df [FILE]            show a document that modules read, or replace it";

    private const string ReplicaHelp =
        "  fill POOL 10%                 write a part of the pool's capacity, or a size such as 2T\n"
        + "  backfill 200M                 set the speed per OSD and second; also 0 or instant";

    private readonly WhatIf _whatIf = new(cluster);

    /// <summary>A module that is being tried: its commands go before the words of the prompt.</summary>
    public string? Module { get; init; }

    public static string HelpFor(LocalCluster cluster) => cluster.Replica is null ? Help : $"{Help}\n{ReplicaHelp}";

    /// <summary>For a replica, prints what it was created from and what it does not reproduce.</summary>
    public static void Introduce(LocalCluster cluster, DevTerminal terminal)
    {
        // That sizes are estimates is a warning, which must be seen also when the output is redirected.
        Action<string> print = cluster.Replica?.Snapshot.IsFromReport == true ? Console.Error.WriteLine : terminal.Print;
        foreach (var line in cluster.Replica?.Introduction ?? [])
        {
            print(line);
        }
    }

    /// <summary>Until it is cancelled, also when the input ends before.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await Task.Run(() => ReadAsync(cancellationToken), CancellationToken.None).WaitAsync(cancellationToken);
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }

    /// <summary>Ends with the input or with the process: a read from a terminal cannot be cancelled.</summary>
    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested && await Console.In.ReadLineAsync(CancellationToken.None) is { } line)
        {
            try
            {
                await ObeyAsync(TypedLine.Words(line), cancellationToken);
            }
            catch (Exception error) when (error is CommandLineException or Client.ClientException or IOException or MonitorStoreException)
            {
                terminal.Print(LogLevel.Error, error.Message);
            }
            catch (OperationCanceledException)
            {
                return; // Ctrl-C meanwhile.
            }
        }
    }

    private async Task ObeyAsync(string[] words, CancellationToken cancellationToken)
    {
        switch (words)
        {
            case []:
                break;
            case [var first, ..] when IsOfModule(first):
                await cluster.WhenCommandsAreKnownAsync(cancellationToken);
                goto default;
            case ["stop", var name]:
                terminal.Print(LogLevel.Information, await GroupOf(name).StopAsync(name, cancellationToken));
                break;
            case ["start", var name]:
                terminal.Print(LogLevel.Information, await GroupOf(name).StartAsync(name, cancellationToken));
                break;
            case ["stop" or "start", var type, var name]:
                terminal.Print(LogLevel.Information, await _whatIf.SwitchBucketAsync(type, name, words[0] == "start", cancellationToken));
                break;
            case ["fill", var pool, var amount]:
                terminal.Print(LogLevel.Information, await _whatIf.FillAsync(pool, amount, cancellationToken));
                break;
            case ["fill", ..]:
                throw new CommandLineException("fill takes a pool and an amount: fill rbd 10%");
            case ["backfill"] or ["backfill", _]:
                terminal.Print(LogLevel.Information, await _whatIf.SetBackfillAsync(words.ElementAtOrDefault(1)));
                break;
            case ["latency", var name, var figure]:
                terminal.Print(LogLevel.Information, cluster.Storage.SetLatency(name, Milliseconds(figure)));
                break;
            case ["counter", var name, var path, var figure]:
                terminal.Print(LogLevel.Information, cluster.Storage.SetCounter(name, path, figure));
                break;
            case ["document", var name]:
                terminal.Print(DevDocuments.Show(cluster, name));
                break;
            case ["document", var name, var file]:
                terminal.Print(LogLevel.Information, DevDocuments.Pin(cluster, name, file));
                break;
            case ["hold" or "play"]:
                var isHeld = cluster.Storage.Playback.IsHeld = words[0] == "hold";
                terminal.Print(LogLevel.Information, $"counters and traffic {(isHeld ? "paused" : "resumed")}");
                break;
            case ["failover"]:
                terminal.Print(LogLevel.Information, $"{await DevFailover.RunAsync(cluster, cancellationToken)} is active");
                break;
            case ["help"]:
                terminal.Print(HelpFor(cluster));
                break;
            default:
                await CephVerb.RunAsync(["--dir", cluster.Directory.FullPath, .. words], TemplateAnswer.Render, cancellationToken);
                break;
        }
    }

    private static uint Milliseconds(string figure) =>
        uint.TryParse(figure, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= 3_600_000
            ? number
            : throw new CommandLineException($"'{figure}' is not a latency; use whole milliseconds up to an hour: latency osd.2 250");

    // Other modules may have the same words as the prompt too, but for those that stop and start daemons.
    private bool IsOfModule(string word) => cluster.Managers.Active?.Commands.Entries.Any(entry => entry.Signature.Words[0] == word
        && (entry.Owner == Module
            || word is "failover" or "latency" or "hold" or "play" or "document" or "counter" or "fill" or "backfill")) == true;

    private IDaemonGroup GroupOf(string name)
    {
        IDaemonGroup[] groups = [cluster.Monitors, cluster.Managers, cluster.Storage];
        var all = string.Join(", ", groups.Where(static group => group.Names.Count > 0).Select(static group => group.Summary));
        return groups.FirstOrDefault(group => group.Names.Contains(name))
            ?? throw new CommandLineException($"unknown daemon {name}; this cluster has {all}");
    }
}
