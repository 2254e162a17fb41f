using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;

namespace MgrPlatform.CephTool.Advice;

/// <summary>Finds out why a command is in no table: its module has not loaded, or it was sent to the wrong program.</summary>
/// <param name="table">The commands of the monitors or the socket, which lack this one.</param>
internal sealed class CommandAdvisor(CephArguments arguments, CommandTable table)
{
    private const string Explain = "module explain";
    private const string NewSidecar = "mgrp-sidecar";

    /// <summary>Short, because most unknown commands are typos, and the manager may be down.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private IReadOnlyList<string> Words => arguments.Words;

    private bool HasModuleHost => table.Find("module ls") is not null;

    public async Task<CommandAdvice> ForClusterAsync(ICluster cluster, CancellationToken cancellationToken)
    {
        var advice = CommandAdvice.None;
        if (table.Find(Explain) is not null)
        {
            var unknown = new CommandAdvice("The manager did not report whether one of its modules has this command.", IsCertain: false);
            advice = await TryAsync(limit => AskManagerAsync(cluster, limit), cancellationToken) ?? unknown;
        }

        return advice.IsCertain
            ? advice
            : await TryAsync(limit => FindInSidecarsAsync(cluster, limit), cancellationToken) ?? ForSubcommand() ?? ForCephMgr() ?? advice;
    }

    public async Task<CommandAdvice> ForSocketAsync(ICommandEndpoint endpoint, CancellationToken cancellationToken)
    {
        if (Words.Count == 0 || table.Find(Explain) is null)
        {
            return CommandAdvice.None;
        }

        var advice = await TryAsync(async limit => Read(await endpoint.SendAsync(Question(), default, limit)), cancellationToken);
        return advice is { IsCertain: true } ? advice : ForSubcommand() ?? ForClusterCommand() ?? advice ?? CommandAdvice.None;
    }

    private static CommandAdvice Certain(params string[] lines) => new(string.Join('\n', lines), IsCertain: true);

    /// <summary>Advice is optional, so a failure to get it must not replace the command's own error.</summary>
    private static async Task<CommandAdvice?> TryAsync(
        Func<CancellationToken, Task<CommandAdvice?>> find, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        try
        {
            return await find(limit.Token);
        }
        catch (Exception error) when (error is CommandLineException or OperationCanceledException or IOException or JsonException
            or UnauthorizedAccessException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private JsonObject Question() => new() { ["prefix"] = Explain, ["word"] = Words[0], ["format"] = "json" };

    private CommandAdvice Read(CommandResult reply)
    {
        if (!reply.IsSuccess || JsonNode.Parse(reply.Output.Span) is not JsonObject explained)
        {
            return CommandAdvice.None;
        }

        // The words are the beginning of a known command, so no other module is likely to be meant.
        if (explained["module"] is null && !table.BeginningWith(Words).IsEmpty)
        {
            return CommandAdvice.None;
        }

        // If the module's commands are listed, then a later word may well be mistyped.
        var isListed = table.Entries.Any(entry => entry.Signature.Words[0] == Words[0]);
        return new CommandAdvice($"{explained["text"]}", IsCertain: explained["module"] is not null && !isListed);
    }

    private async Task<CommandAdvice?> AskManagerAsync(ICluster cluster, CancellationToken limit)
    {
        // In this order, a module that loads meanwhile is either explained or has the command.
        var reply = await cluster.SendAsync(TargetedCommand.Manager, Question(), default, limit);
        if (!reply.IsSuccess)
        {
            return CommandAdvice.None;
        }

        var commands = await CommandExchange.DescribeAsync(cluster, TargetedCommand.Manager, limit);
        return commands.FindLongestPrefix(Words) is null ? Read(reply) : Certain() with { NewerCommands = commands };
    }

    private async Task<CommandAdvice?> FindInSidecarsAsync(ICluster cluster, CancellationToken limit)
    {
        foreach (var directory in DirectoryPointers.FindSidecars(cluster.Fsid))
        {
            if (await TryAsync(token => FindInSidecarAsync(directory, cluster.Fsid, token), limit) is { } advice)
            {
                return advice;
            }
        }

        return null;
    }

    private async Task<CommandAdvice?> FindInSidecarAsync(string directory, string fsid, CancellationToken limit)
    {
        var socket = new AdminSocketClient(new ClusterDirectory(directory).SidecarSocket);
        if ((await socket.GetTableAsync(limit)).FindLongestPrefix(Words) is not { Prefix: not "help" } command)
        {
            return null;
        }

        var status = await socket.SendAsync(new JsonObject { ["prefix"] = "status", ["format"] = "json" }, default, limit);
        if (JsonNode.Parse(status.Output.Span) is not JsonObject fields || $"{fields["fsid"]}" != fsid)
        {
            return null;
        }

        // An adviser may be disabled there, and needs no sidecar.
        var isEnabled = fields["modules"] is JsonArray names && names.Any(name => $"{name}" == Words[0]);
        if (ProgramCommands.Advisers.Contains(Words[0]) && !isEnabled)
        {
            return null;
        }

        var line = Line(["ceph", "--dir", directory], command.Prefix);
        return Certain($"The cluster's manager does not have '{command.Prefix}', but a sidecar on this host does:", line);
    }

    private CommandAdvice? ForSubcommand()
    {
        var name = Words is ["mgrp", ..] ? ProgramCommands.FindSubcommand([.. Words.Skip(1)]) ?? "" : ProgramCommands.FindSubcommand(Words);
        var place = arguments.IsAtPrompt ? "in another terminal" : "without the word 'ceph'";
        return name is null || !table.BeginningWith(Words).IsEmpty
            ? null
            : Certain($"'{$"mgrp {name}".TrimEnd()}' is not a command of the cluster; run it {place}.");
    }

    private CommandAdvice? ForClusterCommand() =>
        CommandCatalog.Monitor.Table.Or(CommandCatalog.Manager.Table).FindLongestPrefix(Words) is { } command
            ? Certain($"'{command.Prefix}' is a command of the cluster, and is not passed on from here; use 'mgrp ceph -c CONF' or 'ceph'.")
            : null;

    private CommandAdvice? ForCephMgr()
    {
        string[] cluster = [.. arguments.ClusterOptions()];
        if (ProgramCommands.Advisers.Contains(Words[0]) && table.BeginningWith([Words[0]]).IsEmpty)
        {
            var line = Line(["run", .. cluster], Words[0]);
            return Certain($"The cluster's manager does not have mgrp's module '{Words[0]}'. This runs it next to that manager:", line);
        }

        if (HasModuleHost || CommandCatalog.ModuleHost.Table.FindLongestPrefix(Words) is not { } command)
        {
            return null;
        }

        List<string> lines =
        [
            $"'{command.Prefix}' needs an mgrp manager, and this cluster has none.",
            "A sidecar runs modules next to ceph-mgr. Start one, and send it the command from a second terminal:",
            $"  {ShellWords.Join(["mgrp", "sidecar", .. cluster, "--dir", NewSidecar])}",
            Line(["ceph", "--dir", NewSidecar], command.Prefix),
        ];
        if (command.Prefix == "module install" && arguments.InputFile is { } package and not "-")
        {
            lines.Add("Or run one command of the package without installing it:");
            lines.Add($"  {ShellWords.Join(["mgrp", "run", .. cluster, "--module", package, "COMMAND"])}");
        }
        else if (command.Prefix == "module ls")
        {
            lines.Add("'mgr module ls' lists the modules of ceph-mgr.");
        }

        return Certain([.. lines]);
    }

    /// <summary>The typed command for another program. Arguments that may be secret are left out, because scripts log errors.</summary>
    private string Line(string[] program, string prefix)
    {
        var isOfMgrp = Words[0] == "module" || ProgramCommands.Advisers.Contains(Words[0]);
        var isPublic = isOfMgrp && !Words.Any(static word => word.Contains("://", StringComparison.Ordinal));
        var typed = ShellWords.Join(Words);
        var input = arguments.InputFile is { } file ? $" -i {ShellWords.Quote(file)}" : "";
        var format = arguments.Format is { } name ? $" -f {ShellWords.Quote(name)}" : "";
        return $"  mgrp {ShellWords.Join(program)} {(isPublic || typed == prefix ? typed : $"{prefix} ...")}{input}{format}";
    }
}
