using System.CommandLine;

namespace MgrPlatform.Cli.Monitors;

/// <summary><c>mgrp mon</c>: the subcommands that manage the monitors of a real cluster.</summary>
internal static class MonSubcommands
{
    public static Command Create() => new("mon", "Create, run, recover and migrate a monitor")
    {
        MkfsCommand.Create(),
        MonRunCommand.Create(),
        MonMapCommand.Create(),
        BackupCommands.CreateBackup(),
        BackupCommands.CreateRestore(),
        MigrationCommands.CreateImport(),
        MigrationCommands.CreateExport(),
        MigrationCommands.CreateRetire(),
    };
}
