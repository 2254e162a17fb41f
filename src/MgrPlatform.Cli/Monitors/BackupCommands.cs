using System.CommandLine;
using MgrPlatform.Monitor.Migration;
using MgrPlatform.Monitor.Mkfs;

namespace MgrPlatform.Cli.Monitors;

/// <summary><c>mgrp mon backup</c> and <c>restore</c>.</summary>
internal static class BackupCommands
{
    public static Command CreateBackup()
    {
        var data = MigrationCommands.DirectoryOption("--data", "Data directory of a running or stopped monitor", isRequired: true);
        var file = new Option<string>("--output", "-o") { Description = "The .tar.gz file to create", HelpName = "file", Required = true };
        var command = new Command("backup", "Write a consistent copy of a monitor's store") { data, file };
        command.SetAction(parsed => MigrationCommands.Run(() =>
        {
            var output = parsed.InvocationConfiguration.Output;
            var path = parsed.GetRequiredValue(file);
            MigrationCommands.PrintSummary(NewBackup(parsed).Create(new MonitorDirectory(parsed.GetRequiredValue(data)), path), output);
            output.WriteLine($"Created {path}. It contains every key of the cluster.");
            return ExitCode.Success;
        }));
        return command;
    }

    public static Command CreateRestore()
    {
        var file = new Option<string>("--from") { Description = "The backup", HelpName = "file", Required = true };
        var data = MigrationCommands.DirectoryOption("--data", "New data directory", isRequired: true);
        var id = new Option<string>("--id") { Description = "The monitor to restore; all others leave the monmap", Required = true };
        var command = new Command("restore", "Restore a backup as a cluster's only monitor, after all stores are lost") { file, data, id };
        command.SetAction(parsed => MigrationCommands.Run(() =>
        {
            var output = parsed.InvocationConfiguration.Output;
            var directory = new MonitorDirectory(parsed.GetRequiredValue(data));
            var name = parsed.GetRequiredValue(id);
            MigrationCommands.PrintSummary(NewBackup(parsed).Restore(parsed.GetRequiredValue(file), directory, name), output);
            output.WriteLine($"Restored mon.{name} in {directory.Path} as the only monitor.");
            output.WriteLine("Every change since the backup is lost. If the cluster ran since then, use it only to copy data out.");
            return ExitCode.Success;
        }));
        return command;
    }

    private static MonitorBackup NewBackup(ParseResult parsed) => new(MigrationCommands.NewProgress(parsed), TimeProvider.System);
}
