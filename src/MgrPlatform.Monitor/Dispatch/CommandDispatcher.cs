using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Parses commands, finds their handlers, and checks the caller's caps. A forwarded command is checked twice: by the monitor that
/// receives it, and again by the leader.
/// </summary>
internal sealed class CommandDispatcher(MonitorContext monitor)
{
    // The audit log truncates commands to this length, because every monitor stores the log and keeps it in memory.
    private const int AuditedLength = 4096;

    private readonly Dictionary<string, (MonitorCommand Command, PaxosService? Service)> _table = new(StringComparer.Ordinal);
    private readonly Dictionary<string, MonitorCommand> _tell = new(StringComparer.Ordinal);

    /// <summary>Builds the command tables. Must be called after all services have been created.</summary>
    public void Load()
    {
        foreach (var command in MonitorCommands.Of(monitor))
        {
            _table.Add(command.Prefix, (command, null));
        }

        foreach (var service in monitor.Services)
        {
            foreach (var command in service.Commands)
            {
                _table.Add(command.Prefix, (command, service as PaxosService));
            }
        }

        foreach (var command in TellCommands.Of(monitor).Concat(TellConfigCommands.Of(monitor)).Concat(TellActivityCommands.Of(monitor)))
        {
            _tell.Add(command.Prefix, command);
        }

        if (CommandCatalog.Monitor.Declarations.FirstOrDefault(row => !_table.ContainsKey(row.Prefix)) is { } unhandled)
        {
            throw new InvalidOperationException($"the command '{unhandled.Prefix}' has a row and no handler");
        }
    }

    public CommandVerdict Classify(MonitorOperation operation, MMonCommand message)
    {
        try
        {
            return Find(operation, message);
        }
        catch (CommandException error)
        {
            return new CommandVerdict.Reply(CommandResult.Failure(error.Errno, error.Message));
        }
    }

    public static CommandResult Run(MonitorCommand command, CommandCall call)
    {
        try
        {
            return command.ReadHandler!(call);
        }
        catch (CommandException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
    }

    public CommandOutcome Run(MonitorOperation operation, MMonCommand message, CommandVerdict.Write write)
    {
        try
        {
            if (write.Service is FsMapService filesystems)
            {
                Enforce(write.Call, CommandAccess.CheckChange(write.Command.Declaration, write.Call, filesystems.PendingOrMap));
            }

            Audit(operation, write.Command.Declaration, $"cmd={Text(message)}: dispatch");
            return write.Command.WriteHandler!(write.Call);
        }
        catch (CommandException error)
        {
            return CommandOutcome.Reply(CommandResult.Failure(error.Errno, error.Message));
        }
        catch (OverflowException error)
        {
            // An out-of-range number is the client's error. If it crashed the leader, the client's retries would crash every
            // monitor.
            return CommandOutcome.Reply(CommandResult.Failure(Errno.Invalid, error.Message));
        }
    }

    /// <summary>Returns the result of a write that the committed state makes unnecessary; null if the leader must run it.</summary>
    public CommandResult? RunIfRedundant(MonitorOperation operation, MMonCommand message, CommandVerdict.Write write)
    {
        try
        {
            var result = write.Command.RedundancyCheck?.Invoke(write.Call);
            if (result is not null)
            {
                Audit(operation, write.Command.Declaration, $"cmd={Text(message)}: dispatch");
            }

            return result;
        }
        catch (Exception error) when (error is CommandException or OverflowException)
        {
            return null; // The leader reports the error.
        }
    }

    /// <summary>
    /// Runs a command that is addressed to this monitor (<c>ceph tell mon.a</c>). It replies at once, even without a quorum.
    /// </summary>
    public MCommandReply Tell(MonitorSession session, MCommand message)
    {
        var result = TellResult(session, message);
        return new MCommandReply(result.Code, result.Status) { Data = result.Output };
    }

    public void AuditFinished(MonitorOperation operation, MMonCommand message, CommandVerdict.Write write) =>
        Audit(operation, write.Command.Declaration, $"cmd='{Text(message)}': finished");

    /// <summary>Audits a command that is forwarded to the manager. Only this monitor knows the original caller.</summary>
    public void AuditForwardedToManager(MonitorOperation operation, MMonCommand message, CommandVerdict.ForwardToManager verdict)
    {
        if (verdict.Command.Permission.AsSpan().ContainsAny('w', 'x'))
        {
            var hasSecrets = verdict.Command.Flags.HasFlag(CommandFlags.SecretArguments);
            Audit(operation, verdict.Command, $"cmd={(hasSecrets ? $"'{verdict.Command.Prefix}'" : Text(message))}: dispatch");
        }
    }

    private void Audit(MonitorOperation operation, CommandDeclaration command, string what)
    {
        if (!command.Traits.HasFlag(CommandTraits.Secret) && !command.Flags.HasFlag(CommandFlags.Hidden))
        {
            monitor.Log(LogLevel.Information, $"{From(operation.Session)} {what}", "audit");
        }
    }

    private CommandResult TellResult(MonitorSession session, MCommand message)
    {
        try
        {
            var call = Call(session, message.Command, message.Data);
            if (call.Arguments.Prefix == CommandDescriptions.Prefix)
            {
                return Describe(call, isTell: true);
            }

            // Like Ceph, require full mon caps (rwx) for 'tell' commands.
            if (!session.Caps.Allow(new CapRequest(
                session.Name, "mon", call.Arguments.Prefix, CapPermissions.All, session.Socket.EndPoint?.Address)))
            {
                return CommandResult.Failure(Errno.AccessDenied, "insufficient caps");
            }

            if (!_tell.TryGetValue(call.Arguments.Prefix, out var command))
            {
                return CommandResult.Failure(Errno.Invalid, $"unknown command '{call.Arguments.Prefix}'");
            }

            Refuse.If(
                call.Arguments.Has("output-file"),
                Errno.NotSupported,
                "the mgrp monitor does not support --daemon-output-file; use -o FILE to save the output on the client");

            // Read-only commands on the admin socket are not audited, because liveness probes send them every few seconds.
            var changes = command.Declaration.Permission != "r";
            if (changes || session.Connection != 0)
            {
                var arguments = TellArguments(command.Declaration, call.Arguments);
                var line = $"{From(session)} cmd='{command.Prefix}' args=[{arguments}]: dispatch";
                monitor.Log(changes ? LogLevel.Information : LogLevel.Debug, line, "audit");
            }

            return Run(command, call);
        }
        catch (CommandException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
    }

    private CommandVerdict Find(MonitorOperation operation, MMonCommand message)
    {
        if (message.Fsid != monitor.Fsid)
        {
            throw new CommandException(Errno.PermissionDenied, "wrong fsid");
        }

        var call = Call(operation.Session, message.Command, message.Data);
        var prefix = call.Arguments.Prefix;
        if (prefix.Length == 0)
        {
            throw new CommandException(
                Errno.Invalid, call.Arguments.Has("prefix") ? "command prefix must not be empty" : "command prefix not found");
        }

        if (prefix == CommandDescriptions.Prefix)
        {
            return new CommandVerdict.Reply(Describe(call, isTell: false));
        }

        if (!_table.TryGetValue(prefix, out var found))
        {
            var managerCommand = FindManagerCommand(prefix) ?? throw new CommandException(Errno.Invalid, "command not known");
            Enforce(call, CommandAccess.CheckRelayed(managerCommand, call));
            monitor.Activity.Begin(operation, prefix, monitor.Now);
            return new CommandVerdict.ForwardToManager(managerCommand);
        }

        var (command, service) = found;
        Enforce(call, CommandAccess.Check(command.Declaration, call));
        monitor.Activity.Begin(operation, prefix, monitor.Now);
        Refuse.If(
            command.Declaration.Flags.HasFlag(CommandFlags.Deprecated) && monitor.Config.Get(MonitorKeys.RefusesDeprecated),
            Errno.NotSupported,
            "command is obsolete; please check usage and/or man page");
        if (command.ReadHandler is not null)
        {
            return command.Declaration.Traits.HasFlag(CommandTraits.Local)
                ? new CommandVerdict.Reply(Run(command, call))
                : new CommandVerdict.Read(command, call);
        }

        return new CommandVerdict.Write(
            command, call, service ?? throw new InvalidOperationException($"the command '{prefix}' writes and belongs to no service"));
    }

    private void Enforce(CommandCall call, CommandException? denial)
    {
        if (denial is not null)
        {
            monitor.Log(LogLevel.Information, $"{From(call.Session)} cmd='{call.Arguments.Prefix}': access denied", "audit");
            throw denial;
        }
    }

    private CommandDeclaration? FindManagerCommand(string prefix) => monitor.Service<MgrService>().ManagerCommands
        .Where(command => command.Signature.StartsWith(prefix, StringComparison.Ordinal))
        .Select(CommandDeclaration.From)
        .FirstOrDefault(command => command.Prefix == prefix);

    // The manager's commands come first, because the ceph CLI suggests only the first ten equally good matches for a typo.
    private CommandResult Describe(CommandCall call, bool isTell) => call.Json(json => CommandDescriptions.WriteVerbatim(
        json,
        isTell
            ? CommandCatalog.MonitorTell.Declarations
            : monitor.Service<MgrService>().ManagerCommands.Select(CommandDeclaration.From).Concat(Offered()),
        isFull: !isTell,
        withPositional: call.Session.Features.HasFlag(Features.ServerQuincy)));

    private IEnumerable<CommandDeclaration> Offered()
    {
        var required = monitor.Service<OsdMapService>().Map.Daemons.RequireOsdRelease;
        return CommandCatalog.Monitor.Declarations.Select(command => LaterPoolSettings.Offer(command, required));
    }

    private static CommandCall Call(MonitorSession session, IReadOnlyList<string> parts, ReadOnlyMemory<byte> input)
    {
        Refuse.If(parts.Count == 0, Errno.Invalid, "no command supplied");
        var text = string.Concat(parts);
        try
        {
            return new CommandCall(session, CommandArguments.Parse(text), input);
        }
        catch (CommandException) when (CommandNesting.IsTooDeep(text))
        {
            throw new CommandException(Errno.Invalid, $"the command's JSON is nested more than {CommandNesting.MaxDepth} levels deep");
        }
    }

    // The arguments of a secret command are hidden, because an option's value may be a password.
    private static string TellArguments(CommandDeclaration command, CommandArguments arguments)
    {
        if (command.Traits.HasFlag(CommandTraits.Secret))
        {
            return "...";
        }

        var values = arguments.Names.Where(static name => name != "prefix").Select(name => string.Join(' ', arguments.Strings(name)));
        var text = string.Join(", ", values);
        return text.Length <= AuditedLength ? text : text[..AuditedLength] + "...";
    }

    private static string Text(MMonCommand message)
    {
        var text = ManagerTerm.Split(string.Concat(message.Command)).Command;
        return text.Length <= AuditedLength ? $"[{text}]" : $"[{text[..AuditedLength]}... and {text.Length - AuditedLength} more]";
    }

    private static string From(MonitorSession session) =>
        $"from='{session.Type.ToString().ToLowerInvariant()}.? {session.Addresses}' entity='{session.Name}'";
}
