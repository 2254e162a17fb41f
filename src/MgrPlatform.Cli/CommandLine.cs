using MgrPlatform.CephTool.Clusters;
using MgrPlatform.Cli.AsCeph;
using MgrPlatform.Cli.Completion;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Cli.Guard;
using MgrPlatform.Cli.Plugins;
using MgrPlatform.Cli.Sidecar;

namespace MgrPlatform.Cli;

/// <summary>The entry point of <c>mgrp</c>, which dispatches to its subcommands.</summary>
internal static class CommandLine
{
    public static Task<int> RunAsync(string[] args)
    {
        if (args is ["mon" or "dev" or "sidecar" or ProgramName.Monitor, ..])
        {
            PrivateLibrary.ArrangeForSqlite();
        }

        return ToolProcess.RunAsync(
            token => RunAsync(args, token),
            isDaemon: args is ["mon" or "mgr", "run", ..] or ["sidecar" or ProgramName.Manager or ProgramName.Monitor, ..]);
    }

    private static Task<int> RunAsync(string[] args, CancellationToken token) => args switch
    {
        [ProgramName.Manager, .. var words] => new CephManager().RunAsync(words, token),
        [ProgramName.Monitor, .. var words] => new CephMonitor().RunAsync(words, token),
        _ when ProgramName.AsksCephsVersion(args) => CephVersion.PrintOfClusterAsync(null, token),

        // These parse their own arguments and must start quickly, so the subcommand parser is not loaded.
        ["ceph", .. var words] => CephCommand.RunAsync(words, token),
        ["guard", .. var words] when !RunCommand.Handles(args) => GuardCommand.RunAsync(words, token),
        [CephCompletion.Hidden, .. var words] => CompletionCommand.CompleteAsync(words, Console.Out, token),
        [DeclarationRecorder.Hidden, "record", var file] => DeclarationRecorder.RecordAsync(file, token),
        [DeclarationRecorder.Hidden, "verify", var installation] => Task.FromResult(DeclarationRecorder.Verify(installation)),
        _ when RunCommand.Handles(args) => RunCommand.RunAsync(args, token),
        ["help", "ceph", ..] => RunAsync(["ceph", "--help", .. args[2..]], token),
        ["help", .. var command] when RunCommand.Handles(command) => RunCommand.RunAsync([.. command, "--help"], token),
        ["help", .. var subcommand] => Subcommands.RunAsync([.. subcommand, "--help"], token),
        _ => Subcommands.RunAsync(args, token),
    };
}
