using System.Collections.Immutable;
using System.CommandLine;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Cli.PackageFiles;
using MgrPlatform.DevHost;

namespace MgrPlatform.Cli.Dev;

/// <summary><c>mgrp dev</c>: runs a local cluster in the foreground until Ctrl-C.</summary>
internal static class DevCommand
{
    private const int MaxMonitors = 7;

    public static Command Create()
    {
        var demo = new Option<bool>("--demo")
        {
            Description = "Start eight hosts with CephFS, the bundled advisers and an editable module in each language",
        };
        var directory = new Option<string>("--dir")
        {
            Description = "Directory for the cluster's configuration, keys, logs and state",
            HelpName = "dir",
            DefaultValueFactory = static _ => ClusterDirectory.DefaultName,
        };
        var monitors = new Option<int?>("--mons")
        {
            Description = "Number of monitors, 1 to 7 [default: the existing number, or 1]", HelpName = "n",
        };
        var managers = new Option<int>("--mgrs")
        {
            Description = "Number of managers, 1 to 5", HelpName = "n", DefaultValueFactory = static _ => 2,
        };
        var pluginPaths = new Option<string[]>("--plugin-path")
        {
            Description = "A plugin, or a directory of plugins; can be repeated",
            HelpName = "path", DefaultValueFactory = static _ => [],
        };
        var options = new RunOptions();
        var command = new Command("dev", "Run a local dev cluster in the foreground, with simulated OSDs")
        {
            demo, directory, monitors, managers, pluginPaths,
        };
        var storage = new StorageOptions();
        storage.AddTo(command);
        options.AddTo(command);
        options.AddHold(command);
        command.SetAction((parsed, cancellationToken) =>
        {
            var cluster = new DevOptions(
                Path.GetFullPath(parsed.GetRequiredValue(directory)),
                parsed.GetValue(monitors),
                parsed.GetValue(managers),
                Osds: null,
                ExistingFolders(parsed.GetRequiredValue(pluginPaths)),
                options.PythonOf(parsed),
                options.NodeOf(parsed),
                options.LogLevelOf(parsed))
            {
                IsHeld = options.IsHeld(parsed),
                FindLibraries = WorkspaceLibraries.Find,
            };
            return RunAsync(storage.Apply(parsed, cluster), parsed.GetValue(demo), cancellationToken);
        });
        return command;
    }

    private static Task<int> RunAsync(DevOptions options, bool isDemo, CancellationToken cancellationToken)
    {
        Require("--mons", options.Monitors, 1, MaxMonitors);
        Require("--mgrs", options.Managers, 1, LocalCluster.MaxManagers);
        var terminal = new DevTerminal(TimeProvider.System);
        var demo = new DemoCluster(options.Directory, terminal);
        var session = isDemo || demo.Exists ? new DevSession(demo.Apply(options), terminal, demo) : new DevSession(options, terminal);
        return session.RunAsync(cancellationToken);
    }

    private static void Require(string option, int? value, int min, int max)
    {
        if (value < min || value > max)
        {
            throw new CommandLineException($"{option} must be {min} to {max}, not {value}");
        }
    }

    private static ImmutableArray<string> ExistingFolders(string[] paths) =>
    [
        .. paths.Select(path => Directory.Exists(path)
            ? Path.GetFullPath(path)
            : throw new CommandLineException($"directory {path} does not exist; --plugin-path takes a plugin or a directory of them")),
    ];
}
