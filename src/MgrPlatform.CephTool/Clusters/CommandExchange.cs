using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Replies;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>
/// Runs one command: fetches the target's command descriptions, matches the arguments against them, and sends the result.
/// </summary>
/// <param name="format">The <c>format</c> to send with the command; null for the command's default.</param>
internal sealed class CommandExchange(ICluster cluster, string? format, ReadOnlyMemory<byte> input, TextWriter stderr)
{
    private const string Describe = "get_command_descriptions";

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

    public TrailingOptions Trailing { get; init; } = TrailingOptions.None;

    /// <summary>Prints the intermediate replies of a repeated command. The final reply is returned instead.</summary>
    public required Func<CommandResult, CancellationToken, Task<int>> PrintAsync { get; init; }

    public async Task<CommandResult> RunAsync(TargetedCommand words, CommandTarget target, CancellationToken cancellationToken)
    {
        if (target == new CommandTarget("mon", "") && words.Words is [var word] && Plain.Contains(word) && !Trailing.HasProblem)
        {
            var result = await SendAsync(target, new JsonObject { ["prefix"] = word }, cancellationToken);
            if (result.Code != -Errno.Invalid)
            {
                return result;
            }
        }

        var described = await cluster.SendAsync(target, new JsonObject { ["prefix"] = Describe }, default, cancellationToken);
        if (!described.IsSuccess)
        {
            return described with { Status = $"problem getting command descriptions from {target.Type}.{target.Id}: {described.Status}" };
        }

        using var descriptions = Parse(described);
        return Bind(descriptions.RootElement, words.Words, out var refusal) is { Command: { } command, Entry: { } entry }
            ? await SendAsync(target, command, entry, cancellationToken)
            : refusal!;
    }

    /// <summary>Fetches a daemon's command descriptions, for help and completion.</summary>
    /// <exception cref="CommandLineException">The daemon did not return valid descriptions.</exception>
    public static async Task<CommandTable> DescribeAsync(ICluster cluster, CommandTarget target, CancellationToken cancellationToken)
    {
        var described = await cluster.SendAsync(target, new JsonObject { ["prefix"] = Describe }, default, cancellationToken);
        if (!described.IsSuccess)
        {
            throw new CommandLineException(
                $"ceph: couldn't get command descriptions for {target.Type}.{target.Id}: {described.Status} ({described.Code})",
                Math.Abs(described.Code) & 0xff);
        }

        using var descriptions = Parse(described);
        return CommandDescriptions.FromJson(descriptions.RootElement).Table;
    }

    /// <exception cref="CommandLineException">The reply is not valid JSON.</exception>
    private static JsonDocument Parse(CommandResult described)
    {
        try
        {
            return JsonDocument.Parse(described.Output);
        }
        catch (JsonException error)
        {
            throw new CommandLineException($"ceph: cannot parse the daemon's command descriptions: {error.Message}", ExitCode.Failure);
        }
    }

    private CommandBinding Bind(JsonElement descriptions, ImmutableArray<string> words, out CommandResult? refusal)
    {
        refusal = null;
        var candidates = CommandDescriptions.FromJson(descriptions, words[0]).Table;
        words = Trailing.Restore(candidates, words);
        var binding = ArgumentBinder.Bind(candidates, words);
        if (binding.IsBound)
        {
            return binding;
        }

        // No command with this first word matches. Parse all descriptions, so that the error can list the closest commands.
        var table = CommandDescriptions.FromJson(descriptions).Table;
        binding = ArgumentBinder.Bind(table, words);
        if (!binding.IsBound)
        {
            stderr.Write(ControlCharacters.ReplaceKeepingLines(CephCliRefusal.Describe(table, words, cluster.IsReefOrNewer)));
            var nearest = binding.Entry is null ? table.Nearest(words) : null;
            refusal = CommandResult.Failure(
                Errno.Invalid, nearest is null ? "invalid command" : $"invalid command; did you mean '{nearest.Prefix}'?");
        }

        return binding;
    }

    private Task<CommandResult> SendAsync(CommandTarget target, JsonObject command, CommandEntry entry, CancellationToken cancellationToken)
    {
        // Send a command directly to the manager if the monitors describe it as a manager command.
        var isManagers = (entry.Flags & CommandFlags.Manager) != 0 && target == new CommandTarget("mon", "");
        target = isManagers ? TargetedCommand.Manager : target;
        if (isManagers && IsForTerminal)
        {
            OutputTerminal.Describe(command, entry);
        }

        return entry.Declaration.Poll ? PollAsync(target, command, cancellationToken)
            : entry.Prefix == "module logs" && command["follow"]?.GetValue<bool>() == true ? FollowAsync(target, command, cancellationToken)
            : SendAsync(target, command, cancellationToken);
    }

    private async Task<CommandResult> SendAsync(CommandTarget target, JsonObject command, CancellationToken cancellationToken)
    {
        if (format is not null)
        {
            command["format"] = format;
        }

        if (IsVerbose)
        {
            await stderr.WriteLineAsync($"Submitting command: {command.ToJsonString()}");
        }

        return await cluster.SendAsync(target, command, input, cancellationToken);
    }

    private async Task<CommandResult> FollowAsync(CommandTarget target, JsonObject command, CancellationToken cancellationToken)
    {
        const int MaxLogLines = 500;
        command["after"] = 0;
        while (true)
        {
            var result = await SendAsync(target, command, cancellationToken);
            if (!result.IsSuccess)
            {
                return result;
            }

            var news = JsonNode.Parse(result.Output.Span)!;
            if (news["lines"]!.AsArray() is { Count: > 0 } lines)
            {
                await PrintAsync(CommandResult.Success(string.Join('\n', lines)), cancellationToken);
            }

            (command["after"], command["lines"]) = (news["next"]!.GetValue<long>(), MaxLogLines);
            await Task.Delay(TimeSpan.FromMilliseconds(300), cancellationToken);
        }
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
