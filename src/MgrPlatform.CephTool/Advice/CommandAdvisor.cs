using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;

namespace MgrPlatform.CephTool.Advice;

/// <summary>Finds out why a command is in no table: its module has not loaded, or it was sent to the wrong program.</summary>
/// <param name="table">The commands of the monitors or the socket.</param>
internal sealed class CommandAdvisor(CephArguments arguments, CommandTable table)
{
    private const string Explain = "module explain";
    private const string Enable = "mgr module enable";
    private const string NewSidecar = "mgrp-sidecar";

    /// <summary>Short, because most unknown commands are typos, and the manager may be down.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private IReadOnlyList<string> Words => arguments.Words;

    private bool HasModuleHost => table.Find("module ls") is not null;

    private string? EnabledModule => Words is ["mgr", "module", "enable", var name, ..] ? name : null;

    /// <summary>Whether a command that the monitors list has failed because the manager lacks it, or lacks the module to enable.</summary>
    public static bool MayExplain(CommandEntry entry, CommandResult reply) => entry.Prefix == Enable
        ? reply.Code == -Errno.NotFound
        : reply.Code == -Errno.Invalid && reply.Status.Contains(CephPhrases.NoHandler(entry.Prefix), StringComparison.Ordinal);

    public async Task<CommandAdvice> ForFailureAsync(ICluster cluster, CancellationToken cancellationToken)
    {
        if (EnabledModule is { } module)
        {
            return await TryAsync(limit => FindInSidecarsAsync(cluster, limit), cancellationToken)
                ?? (!HasModuleHost && ProgramCommands.Advisers.Contains(module) ? NeedsHost(module, Enable) : CommandAdvice.None);
        }

        // After a failover, the monitors still list the commands of the previous manager for a moment.
        var stale = new CommandAdvisor(arguments, CommandTable.Empty);
        var advice = table.Find(Explain) is null ? null : await TryAsync(limit => stale.AskManagerAsync(cluster, limit), cancellationToken);
        return advice ?? CommandAdvice.None;
    }

    public async Task<CommandAdvice> ForClusterAsync(ICluster cluster, CancellationToken cancellationToken)
    {
        var advice = CommandAdvice.None;
        if (table.Find(Explain) is not null)
        {
            var unknown = new CommandAdvice("The manager did not report whether one of its modules has this command.", IsCertain: false);
            advice = await TryAsync(limit => AskManagerAsync(cluster, limit), cancellationToken) ?? unknown;
        }

        // A starting manager comes before a sidecar, because the user would otherwise install a package in the wrong host.
        return advice.IsCertain
            ? advice
            : await TryAsync(limit => ForStartingManagerAsync(cluster, limit), cancellationToken)
                ?? await TryAsync(limit => FindInSidecarsAsync(cluster, limit), cancellationToken)
                ?? ForSubcommand() ?? ForCephMgr() ?? advice;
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

        var commands = await TargetDescriptions.GetTableAsync(cluster, TargetedCommand.Manager, limit);
        return commands.FindLongestPrefix(Words) is null ? Read(reply) : Certain() with { NewerCommands = commands };
    }

    /// <summary>The monitors list the commands of the previous manager until the new one is available.</summary>
    private async Task<CommandAdvice?> ForStartingManagerAsync(ICluster cluster, CancellationToken limit)
    {
        if (HasModuleHost || ForCephMgr() is null)
        {
            return null;
        }

        var name = $"{(await AskMonitorsAsync(new JsonObject { ["prefix"] = "mgr stat" }))?["active_name"]}";
        var metadata = name.Length > 0 ? await AskMonitorsAsync(new JsonObject { ["prefix"] = "mgr metadata", ["who"] = name }) : null;
        return CephBuild.Parse($"{metadata?["ceph_version"]}") is { IsMgrp: true }
            ? Certain($"The mgrp manager mgr.{name} is active, but has not finished starting. Try again in a few seconds.")
            : null;

        async Task<JsonObject?> AskMonitorsAsync(JsonObject command)
        {
            command["format"] = "json";
            var reply = await cluster.SendAsync(new CommandTarget("mon", ""), command, default, limit);
            return reply.IsSuccess ? JsonNode.Parse(reply.Output.Span) as JsonObject : null;
        }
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

        var line = Line(["ceph", "--dir", directory], command.Prefix);
        if (EnabledModule is { } module)
        {
            return await HasModuleAsync(module) ? Certain($"A sidecar on this host has the module '{module}':", line) : null;
        }

        if (Words is ["module", "info" or "logs" or "reload" or "profile" or "options", var name, ..] && !await HasModuleAsync(name))
        {
            return Certain($"'{command.Prefix}' needs an mgrp manager or a sidecar that has the module '{name}'.");
        }

        var isDisabled = ProgramCommands.Advisers.Contains(Words[0])
            && fields["modules"] is JsonArray names && names.All(name => $"{name}" != Words[0]);
        var found = $"The cluster's manager does not have '{command.Prefix}', but a sidecar on this host does:";
        if (!isDisabled)
        {
            return Certain(found, line);
        }

        return ProgramCommands.KeepsState(Words) ? Certain(found, EnableLine(directory), line) : null;

        async Task<bool> HasModuleAsync(string wanted) =>
            (await socket.SendAsync(new JsonObject { ["prefix"] = "module info", ["module"] = wanted }, default, limit)).IsSuccess;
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
        string[] run = ["run", .. arguments.ClusterOptions()];
        var first = Words[0];
        if (ProgramCommands.Advisers.Contains(first) && table.BeginningWith([first]).IsEmpty)
        {
            return ProgramCommands.KeepsState(Words)
                ? NeedsHost($"{first} {Words[1]}", first)
                : Certain($"The cluster's manager lacks mgrp's module '{first}'. This runs it next to that manager:", Line(run, first));
        }

        if (HasModuleHost || CommandCatalog.ModuleHost.Table.FindLongestPrefix(Words) is not { Prefix: var prefix })
        {
            return null;
        }

        var advice = NeedsHost(prefix, prefix);
        return prefix switch
        {
            "module install" when arguments.InputFile is { } package and not "-" => Certain(
                advice.Text,
                "Or run one command of the package without installing it:",
                $"  mgrp {ShellWords.Join([.. run, "--module", package, "COMMAND"])}"),
            "module ls" => Certain(advice.Text, "'mgr module ls' lists the modules of ceph-mgr."),
            _ => advice,
        };
    }

    private CommandAdvice NeedsHost(string subject, string prefix) => Certain(
    [
        $"'{subject}' needs an active mgrp manager. If one is a standby, repeat 'ceph mgr fail' until it is active.",
        "A sidecar runs modules next to ceph-mgr. Start one, and send it the command from a second terminal:",
        $"  mgrp {ShellWords.Join(["sidecar", .. arguments.ClusterOptions(), "--dir", NewSidecar])}",
        .. ProgramCommands.Advisers.Contains(Words[0]) ? [EnableLine(NewSidecar)] : Array.Empty<string>(),
        Line(["ceph", "--dir", NewSidecar], prefix),
    ]);

    private string EnableLine(string sidecar) => $"  mgrp ceph --dir {ShellWords.Quote(sidecar)} {Enable} {Words[0]}";

    /// <summary>The typed command for another program. Arguments that may be secret are left out, because scripts log errors.</summary>
    private string Line(string[] program, string prefix)
    {
        var isOfMgrp = Words[0] is "module" or "mgr" || ProgramCommands.Advisers.Contains(Words[0]);
        var isPublic = isOfMgrp && !Words.Any(static word => word.Contains("://", StringComparison.Ordinal));
        var typed = ShellWords.Join(Words);
        var input = arguments.InputFile is { } file ? $" -i {ShellWords.Quote(file)}" : "";
        var format = arguments.Format is { } name ? $" -f {ShellWords.Quote(name)}" : "";
        return $"  mgrp {ShellWords.Join(program)} {(isPublic || typed == prefix ? typed : $"{prefix} ...")}{input}{format}";
    }
}
