using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Advice;
using MgrPlatform.CephTool.Replies;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>
/// Runs one command: fetches the target's command descriptions, matches the arguments against them, and sends the result.
/// </summary>
/// <param name="format">The <c>format</c> to send with the command; null for the command's default.</param>
internal sealed class CommandExchange(ICluster cluster, string? format, ReadOnlyMemory<byte> input, TextWriter stderr)
{
    /// <summary>
    /// Commands without arguments that every release has. They are sent without first fetching the 50 to 100 KB of descriptions.
    /// </summary>
    private static readonly string[] Plain = ["status", "health", "fsid", "quorum_status"];

    /// <summary>Whether to print each command to stderr before it is sent.</summary>
    public bool IsVerbose { get; init; }

    /// <summary>Whether the reply is shown as text on a terminal.</summary>
    public bool IsForTerminal { get; init; }

    /// <summary>The interval at which a polling command is repeated; zero to run it once.</summary>
    public TimeSpan Period { get; init; }

    /// <summary>Whether errors go to a terminal. A script gets the same text as from Ceph's CLI, which it may match.</summary>
    public bool IsReadByPerson { get; init; }

    public required CephArguments Arguments { get; init; }

    /// <summary>Prints the intermediate replies of a repeated command. The final reply is returned instead.</summary>
    public required Func<CommandResult, CancellationToken, Task<int>> PrintAsync { get; init; }

    public async Task<CommandResult> RunAsync(TargetedCommand words, CommandTarget target, CancellationToken cancellationToken)
    {
        if (target == new CommandTarget("mon", "") && words.Words is [var word] && Plain.Contains(word) && !Arguments.Trailing.HasProblem)
        {
            var result = await SendAsync(target, new JsonObject { ["prefix"] = word }, cancellationToken);
            if (result.Code != -Errno.Invalid)
            {
                return result;
            }
        }

        var described = await TargetDescriptions.RequestAsync(cluster, target, cancellationToken);
        if (!described.IsSuccess)
        {
            return described with { Status = $"problem getting command descriptions from {target.Type}.{target.Id}: {described.Status}" };
        }

        using var descriptions = TargetDescriptions.Parse(described);
        var table = CommandDescriptions.FromJson(descriptions.RootElement, words.Words[0]).Table;
        var typed = Arguments.Trailing.Restore(table, words.Words);
        var binding = ArgumentBinder.Bind(table, typed);
        if (!binding.IsBound)
        {
            // No command with this first word matches. Parse all descriptions, so that the error can list the closest commands.
            table = CommandDescriptions.FromJson(descriptions.RootElement).Table;
            binding = ArgumentBinder.Bind(table, typed);
        }

        var isForCluster = target == new CommandTarget("mon", "");
        if (binding is not { Command: { } command, Entry: { } entry })
        {
            return binding.Entry is null && isForCluster
                ? await HandleUnknownAsync(table, typed, cancellationToken)
                : Refuse(table, typed, isUnknown: binding.Entry is null, CommandAdvice.None);
        }

        if (isForCluster && MayHaveFilledNamedArgument(binding, descriptions.RootElement)
            && await RefuseByManagerAsync(entry, typed, cancellationToken) is { } refusal)
        {
            return refusal;
        }

        var reply = await SendAsync(target, command, entry, cancellationToken);
        if (!isForCluster || !CommandAdvisor.MayExplain(entry, reply))
        {
            return reply;
        }

        var advisor = new CommandAdvisor(Arguments, CommandDescriptions.FromJson(descriptions.RootElement).Table);
        return reply with { Status = (await advisor.ForFailureAsync(cluster, cancellationToken)).After(reply.Status) };
    }

    /// <summary>The modules of an mgrp manager can have named arguments, even if the monitors cannot describe them.</summary>
    private bool MayHaveFilledNamedArgument(CommandBinding binding, JsonElement descriptions) =>
        !cluster.DescribesNamedArguments && binding.HasOptionalByPosition && binding.Entry!.Flags.HasFlag(CommandFlags.Manager)
        && CommandDescriptions.FromJson(descriptions, "module").Table.Find("module ls") is not null;

    /// <returns>Null unless the manager's own description of the command refuses the words, or cannot be read.</returns>
    private async Task<CommandResult?> RefuseByManagerAsync(
        CommandEntry entry, ImmutableArray<string> words, CancellationToken cancellationToken)
    {
        var described = await TargetDescriptions.RequestAsync(cluster, TargetedCommand.Manager, cancellationToken);
        if (!described.IsSuccess)
        {
            return described with { Status = $"problem getting command descriptions from the manager: {described.Status}" };
        }

        using var descriptions = TargetDescriptions.Parse(described);
        var table = CommandDescriptions.FromJson(descriptions.RootElement, words[0]).Table;
        return table.Find(entry.Prefix) is null || ArgumentBinder.Bind(table, words).IsBound
            ? null
            : Refuse(table, words, isUnknown: false, CommandAdvice.None);
    }

    private async Task<CommandResult> HandleUnknownAsync(
        CommandTable table, ImmutableArray<string> words, CancellationToken cancellationToken)
    {
        var advice = await new CommandAdvisor(Arguments, table).ForClusterAsync(cluster, cancellationToken);
        if (advice.NewerCommands is not { } newer)
        {
            return Refuse(table, words, isUnknown: true, advice);
        }

        return Arguments.Bind(newer) is { Command: { } command, Entry: { } entry }
            ? await SendAsync(TargetedCommand.Manager, command, entry, cancellationToken)
            : Refuse(newer, words, isUnknown: false, CommandAdvice.None);
    }

    /// <param name="isUnknown">False if only the arguments are wrong.</param>
    private CommandResult Refuse(CommandTable table, ImmutableArray<string> words, bool isUnknown, CommandAdvice advice)
    {
        var text = IsReadByPerson && isUnknown
            ? CephCliRefusal.DescribeBriefly(advice.IsCertain ? CommandTable.Empty : table, words, cluster.IsReefOrNewer)
            : CephCliRefusal.Describe(table, words, cluster.IsReefOrNewer);
        stderr.Write(ControlCharacters.ReplaceKeepingLines(text));
        var guess = isUnknown && !advice.IsCertain && table.Nearest(words) is { } nearest ? $"; did you mean '{nearest.Prefix}'?" : "";
        return CommandResult.Failure(Errno.Invalid, advice.After($"invalid command{guess}"));
    }

    private Task<CommandResult> SendAsync(CommandTarget target, JsonObject command, CommandEntry entry, CancellationToken cancellationToken)
    {
        // Send a command directly to the manager if the monitors describe it as a manager command.
        var isManagers = (entry.Flags & CommandFlags.Manager) != 0 && target == new CommandTarget("mon", "");
        target = isManagers ? TargetedCommand.Manager : target;
        if (target == TargetedCommand.Manager && IsForTerminal)
        {
            OutputTerminal.Describe(command, entry);
        }

        if (LogFollower.IsRequested(command))
        {
            return LogFollower.RunAsync(command, () => SendAsync(target, command, cancellationToken), PrintAsync, cancellationToken);
        }

        return entry.Declaration.Poll ? PollAsync(target, command, cancellationToken) : SendAsync(target, command, cancellationToken);
    }

    private async Task<CommandResult> SendAsync(CommandTarget target, JsonObject command, CancellationToken cancellationToken)
    {
        if (format is not null)
        {
            command["format"] = format;
        }

        if (IsVerbose)
        {
            stderr.WriteLine($"Submitting command: {command.ToJsonString()}");
        }

        return await cluster.SendAsync(target, command, input, cancellationToken);
    }

    private async Task<CommandResult> PollAsync(CommandTarget target, JsonObject command, CancellationToken cancellationToken)
    {
        var rows = TerminalSize.Rows;
        command["width"] = TerminalSize.Columns;
        for (var row = 0; ; row = (row + 1) % rows)
        {
            command["print_header"] = row == 0;
            var result = await SendAsync(target, command, cancellationToken);
            if (!result.IsSuccess || Period == TimeSpan.Zero)
            {
                return result;
            }

            await PrintAsync(result, cancellationToken);
            await Task.Delay(Period, cancellationToken);
        }
    }
}
