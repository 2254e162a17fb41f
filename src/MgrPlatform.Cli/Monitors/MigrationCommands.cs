using System.CommandLine;
using MgrPlatform.Client;
using MgrPlatform.Monitor.Migration;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Cli.Monitors;

/// <summary><c>mgrp mon import</c>, <c>export</c> and <c>retire</c>: move a cluster's monitors between ceph-mon and mgrp.</summary>
internal static class MigrationCommands
{
    public static Command CreateImport()
    {
        var from = DirectoryOption("--from", "Data directory of a stopped ceph-mon");
        var data = DirectoryOption("--data", "New data directory for the mgrp monitor");
        var check = new Option<bool>("--check")
        {
            Description = "Only report what would be refused or lost, for the running cluster or for the store in --from",
        };
        var conf = new Option<string?>("--conf", "-c")
        {
            Description = "Path of ceph.conf, for --check on a running cluster [default: Ceph's search path]",
            HelpName = "file",
        };
        var programs = ProgramsOption();
        var command = new Command("import", "Convert a ceph-mon store for mgrp monitors") { from, data, check, conf, programs };
        command.SetAction(parsed => Run(() =>
        {
            var output = parsed.InvocationConfiguration.Output;
            var migration = NewMigration(parsed, programs);
            switch (parsed.GetValue(check), parsed.GetValue(from), parsed.GetValue(data))
            {
                case (true, null, null):
                    RunningClusterCheck.RunAsync(parsed.GetValue(conf), migration.Report).GetAwaiter().GetResult();
                    return PrintVerdict(migration.Report, output);
                case (true, { } source, null):
                    PrintSummary(migration.CheckImport(new MonitorDirectory(source)), output);
                    return PrintVerdict(migration.Report, output);
                case (false, { } source, { } target):
                    var summary = migration.Import(new MonitorDirectory(source), new MonitorDirectory(target));
                    return PrintConverted(summary, migration.Report, source, target, "export", output);
                default:
                    throw new CommandLineException("use --from with --data, or --check without --data");
            }
        }));
        return command;
    }

    public static Command CreateExport()
    {
        var data = DirectoryOption("--data", "Data directory of a stopped mgrp monitor", isRequired: true);
        var to = DirectoryOption("--to", "New data directory for ceph-mon", isRequired: true);
        var programs = ProgramsOption();
        var command = new Command("export", "Convert an mgrp monitor's store for ceph-mon") { data, to, programs };
        command.SetAction(parsed => Run(() =>
        {
            var source = parsed.GetRequiredValue(data);
            var target = parsed.GetRequiredValue(to);
            var migration = NewMigration(parsed, programs);
            var summary = migration.Export(new MonitorDirectory(source), new MonitorDirectory(target));
            return PrintConverted(summary, migration.Report, source, target, "import", parsed.InvocationConfiguration.Output);
        }));
        return command;
    }

    public static Command CreateRetire()
    {
        var data = DirectoryOption("--data", "Old data directory of a stopped monitor of either kind", isRequired: true);
        var replacement = DirectoryOption("--replaced-by", "This host's copy of the converted data directory", isRequired: true);
        var programs = ProgramsOption();
        var command = new Command("retire", "Disable a monitor's old store after an import or export") { data, replacement, programs };
        command.SetAction(parsed => Run(() =>
        {
            var old = parsed.GetRequiredValue(data);
            NewMigration(parsed, programs).Retire(new MonitorDirectory(old), new MonitorDirectory(parsed.GetRequiredValue(replacement)));
            parsed.InvocationConfiguration.Output.WriteLine($"Retired {old}. The converted store has all its changes.");
            return ExitCode.Success;
        }));
        return command;
    }

    internal static Option<string> DirectoryOption(string name, string description, bool isRequired = false) =>
        new(name) { Description = description, HelpName = "dir", Required = isRequired };

    internal static MigrationProgress NewProgress(ParseResult parsed) => new(parsed.InvocationConfiguration.Error, TimeProvider.System);

    internal static void PrintSummary(StoreSummary summary, TextWriter output) => output.WriteLine(
        $"cluster {summary.Fsid}, monitors {string.Join(", ", summary.Monitors)}, last committed change: {summary.LastChange}");

    /// <summary>Turns the failures that an operator can fix into a message and an exit code.</summary>
    internal static int Run(Func<int> action)
    {
        try
        {
            return action();
        }
        catch (Exception error) when (
            error is MonitorStoreException or ClientException or WireFormatException or IOException or UnauthorizedAccessException)
        {
            throw new CommandLineException(error.Message, ExitCode.Failure);
        }
    }

    private static Option<string> ProgramsOption() =>
        DirectoryOption("--ceph-bin", "Directory with Ceph's ceph-mon, ceph-kvstore-tool and ceph-monstore-tool [default: PATH]");

    private static MonitorMigration NewMigration(ParseResult parsed, Option<string> programs) =>
        new(new CephPrograms(parsed.GetValue(programs)), NewProgress(parsed), TimeProvider.System);

    private static void PrintWarnings(MigrationReport report, TextWriter output)
    {
        foreach (var warning in report.Warnings.Append("the cluster log's history ('ceph log last') is not converted"))
        {
            output.WriteLine($"warning: {warning}");
        }
    }

    private static int PrintVerdict(MigrationReport report, TextWriter output)
    {
        foreach (var obstacle in report.Obstacles)
        {
            output.WriteLine($"refused: {obstacle}");
        }

        PrintWarnings(report, output);
        output.WriteLine(report.Obstacles.Count == 0 ? "The cluster can be imported." : "The cluster cannot be imported as it is.");
        return report.Obstacles.Count == 0 ? ExitCode.Success : ExitCode.Failure;
    }

    private static int PrintConverted(
        StoreSummary summary, MigrationReport report, string source, string target, string wayBack, TextWriter output)
    {
        PrintSummary(summary, output);
        PrintWarnings(report, output);
        output.WriteLine($"Created {target} and retired {source}.");
        if (summary.Monitors.Count > 1)
        {
            output.WriteLine($"Before you start any monitor, copy {target} to each other monitor's host, and run there:");
            output.WriteLine("  mgrp mon retire --data OLD_DIR --replaced-by NEW_DIR");
        }

        output.WriteLine($"Once the new monitors have formed a quorum, the only way back is 'mgrp mon {wayBack}', never the old store.");
        return ExitCode.Success;
    }
}
