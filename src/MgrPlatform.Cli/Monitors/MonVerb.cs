using System.CommandLine;

namespace MgrPlatform.Cli.Monitors;

/// <summary><c>mgrp mon</c>: monitors for a real installation.</summary>
internal static class MonVerb
{
    public static Command Create() => new("mon", "Create, run, recover and migrate a monitor")
    {
        MkfsVerb.Create(),
        MonRunVerb.Create(),
        MonMapVerb.Create(),
        BackupCommands.CreateBackup(),
        BackupCommands.CreateRestore(),
        MigrationCommands.CreateImport(),
        MigrationCommands.CreateExport(),
        MigrationCommands.CreateRetire(),
    };
}
