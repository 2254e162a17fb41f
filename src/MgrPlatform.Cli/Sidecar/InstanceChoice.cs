using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>
/// Keeps the temporary copy of a module, which has no jobs and an empty store, from replying in place of the running module. A changing
/// command is never forwarded, because the running module has its own key and mode, on which <c>--id</c> and <c>--act</c> have no effect.
/// </summary>
internal sealed class InstanceChoice(SingleModule copy, RunningModule[] running, CephArguments arguments) : ICommandEndpoint
{
    /// <summary>These options apply only to the copy.</summary>
    private static readonly string[] CopyOptions = ["module", "option", "store", "record", "debug", "python", "node", TemporaryStore.Flag];
    private static readonly string[] JobCalls = ["list_jobs", "start_job"];
    private static readonly string[] StoreCalls = ["set_store", "begin_transaction"];

    private readonly RunningModule[] _withState = [.. running.Where(static module => module.HasState != false)];

    /// <summary>The module's commands must not depend on a manager or a sidecar, which may be part of the outage.</summary>
    public bool ExplainsOutage { get; init; }

    /// <summary>Why the copy may have the wrong options. That does not matter to a command that the running module handles.</summary>
    public string? OptionProblem { get; init; }

    private bool MayForward => !ExplainsOutage && !CopyOptions.SelectMany(arguments.ValuesOf).Any();

    public Task<CommandTable> DescribeAsync(CancellationToken cancellationToken) => copy.DescribeAsync(cancellationToken);

    public async Task<CommandResult> SendAsync(JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var entry = (await DescribeAsync(cancellationToken)).Find($"{command["prefix"]}")!;
        var isRead = entry.Declaration.Permission == "r";
        if (isRead && MayForward && _withState is [{ HasState: true, IsResponsive: true } only])
        {
            Console.Error.WriteLine($"mgrp: asking {only.Host}, which has the state of module {copy.Name}");
            return await only.SendAsync(command, input, cancellationToken);
        }

        if (OptionProblem is { } problem)
        {
            if (!ExplainsOutage)
            {
                throw new CommandLineException(problem, ExitCode.Failure);
            }

            Console.Error.WriteLine($"mgrp: warning: {problem}");
        }

        // A change can also depend on a finished job, as an undo does.
        var changes = !isRead && arguments.ValuesOf("act").Any();
        var jobOwners = Array.FindAll(_withState, module => changes || module.MayHaveUnfinishedJobs);
        ConcurrentDictionary<string, bool> calls = [];
        copy.FilterCalls(method =>
        {
            calls[method] = true;
            return jobOwners.Length > 0 && JobCalls.Contains(method) ? "the module's jobs are in another process" : null;
        });
        var result = await copy.SendAsync(command, input, cancellationToken);
        var usedJobs = JobCalls.Any(calls.ContainsKey);
        if (usedJobs && jobOwners.Length > 0)
        {
            return CommandResult.Failure(
                Errno.NotSupported, $"'{entry.Prefix}' needs the jobs of module {copy.Name} {Refer(entry, jobOwners)}");
        }

        var wroteStore = copy.MayWriteStore && StoreCalls.Any(calls.ContainsKey);
        var stored = !isRead && result.IsSuccess && (wroteStore || calls.ContainsKey("set_module_option"));
        if (stored && !TemporaryStore.IsAllowed(arguments))
        {
            var what = wroteStore ? "writes the store" : "sets an option";
            var note = changes ? "The command has run, and its changes to the cluster remain. " : "";
            return CommandResult.Failure(Errno.NotSupported, note + TemporaryStore.Explain(arguments, entry, what, copy.Name, running));
        }

        // A status is right if the running module has no jobs either. Other reads, such as a plan, are not about the jobs.
        var mayMissJobs = running.Length == 0 && entry.Signature.Words is [.., "status"];
        Warn(entry, usedJobs && (!isRead || mayMissJobs), stored);
        return result;
    }

    /// <summary>This is printed before the reply, whose advice may assume that the module keeps running.</summary>
    private void Warn(CommandEntry entry, bool usedJobs, bool stored)
    {
        if (_withState.Length > 0)
        {
            Console.Error.WriteLine($"mgrp: warning: this reply ignores the state of module {copy.Name} {Refer(entry, _withState)}");
        }
        else if (usedJobs)
        {
            var advice = running is [var first, ..] ? $"'{first.Program}'" : "'mgrp sidecar' or the mgrp manager";
            Console.Error.WriteLine($"mgrp: 'mgrp run' cannot run jobs or see a remote sidecar's; for jobs, use {advice}");
        }

        if (stored)
        {
            Console.Error.WriteLine($"mgrp: warning: 'mgrp run' discards what module {copy.Name} has stored");
        }
    }

    private string Refer(CommandEntry entry, RunningModule[] owners) => RunningModule.Refer(owners, entry, arguments);
}
