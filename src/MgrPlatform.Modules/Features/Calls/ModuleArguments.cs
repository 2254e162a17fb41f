using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Actions;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>Applies the signature of its target to a command that a module sends.</summary>
internal sealed class ModuleArguments(IModuleBackend backend, ModuleDirectory modules, ModuleCommandTable commands)
{
    /// <summary>JavaScript's <c>undefined</c> means absent, except where a value that a module failed to compute would do harm.</summary>
    public static void RestoreUndefined(CommandTarget target, CommandRequest request, JsonElement parameters)
    {
        if (parameters.TryGetProperty("undefined_args", out var names) && names.ValueKind == JsonValueKind.Array
            && CephCommandTable.Find(target, request.Prefix) is { } row)
        {
            foreach (var name in row.Exceptions.NotNull.Intersect(names.EnumerateArray().Select(static name => name.ToString())))
            {
                request.Command.TryAdd(name, null);
            }
        }
    }

    /// <summary>Replaces a request whose prefix is a whole command line.</summary>
    /// <exception cref="CommandException">The line is invalid.</exception>
    public async Task<(CommandTarget, CommandRequest)> BindLineAsync(
        CommandTarget target, CommandRequest line, CancellationToken cancellationToken)
    {
        JsonObject command;
        try
        {
            // A line that the built-in table can parse has the same meaning on every cluster and in a recording.
            command = CommandLineBinder.Bind(line.Prefix, prefix => FindBuiltIn(target, prefix));
        }
        catch (CommandException)
        {
            var described = await backend.DescribeCommandsAsync(target, cancellationToken);
            command = CommandLineBinder.Bind(line.Prefix, prefix => FindSignature(target, prefix, described, addsRequirements: true));
        }

        var request = line with { Command = command };
        return (FindInHost(target, request.Prefix) is null ? target : new CommandTarget("mgr", ""), request);
    }

    /// <returns>The request with converted arguments, and why it must not be sent, or null.</returns>
    public async Task<(CommandRequest Request, string? Error)> ValidateAsync(
        ModuleCalls sender, CommandTarget target, CommandRequest request, CancellationToken cancellationToken)
    {
        var prefix = request.Prefix;
        var described = sender.Plugin.Capabilities.AllowsCommand(prefix) && NeedsDescriptions(target, request)
            ? await backend.DescribeCommandsAsync(target, cancellationToken)
            : null;

        // ceph-mgr never checks the declarations of its modules, so those of an unknown one may demand more than it needs.
        if (FindBuiltIn(target, prefix) is null && described?.Find(prefix)?.Flags.HasFlag(CommandFlags.Manager) == true)
        {
            return (request, null);
        }

        var isUnreliable = CephCommandTable.Find(target, prefix) is null && FindInHost(target, prefix) is { } entry
            && modules.Find(entry.Module) is { HasManifest: false };
        var checks = isUnreliable ? ArgumentChecks.Presence : ChecksFor(sender);
        if (Convert(target, request, described, checks, out var problem) is not { } converted)
        {
            return (request, isUnreliable ? null : problem);
        }

        return (request with { Command = converted }, null);
    }

    private static ArgumentExceptions ExceptionsOf(CommandTarget target, string prefix) =>
        CephCommandTable.Find(target, prefix)?.Exceptions ?? ArgumentExceptions.None;

    private static ArgumentChecks ChecksFor(ModuleCalls sender)
    {
        if (sender.Plugin.IsCephPlugin)
        {
            return ArgumentChecks.Presence;
        }

        // The HTTP clients of a gateway rely on an empty list doing nothing.
        return ActionGate.IsGateway(sender) ? ArgumentChecks.Values : ArgumentChecks.All;
    }

    /// <summary>A known read can do no harm, and a module that polls every OSD must not have to wait for each one twice.</summary>
    private bool NeedsDescriptions(CommandTarget target, CommandRequest request)
    {
        if (FindInHost(target, request.Prefix) is not null)
        {
            return false;
        }

        if (CephCommandTable.Find(target, request.Prefix) is not { AlwaysReads: true } row)
        {
            return true;
        }

        string[] known = ["prefix", "format", .. row.Signature.Arguments.Select(static argument => argument.Name)];
        return request.Command.Any(argument => !known.Contains(argument.Key))
            || Convert(target, request, described: null, ArgumentChecks.All, out _) is null;
    }

    private JsonObject? Convert(
        CommandTarget target, CommandRequest request, CommandTable? described, ArgumentChecks checks, out string problem)
    {
        problem = "";
        if (FindSignature(target, request.Prefix, described, addsRequirements: checks >= ArgumentChecks.Values) is not { } signature)
        {
            return request.Command;
        }

        var validator = new CommandValidator(signature.Arguments, ExceptionsOf(target, request.Prefix)) { Checks = checks };
        return validator.Validate(request.Command, !request.Input.IsEmpty, out problem);
    }

    private CommandSignature? FindSignature(CommandTarget target, string prefix, CommandTable? described, bool addsRequirements) =>
        FindInHost(target, prefix)?.Signature
        ?? TargetSignature.Find(described, prefix, FindBuiltIn(target, prefix), ExceptionsOf(target, prefix), addsRequirements);

    private CommandSignature? FindBuiltIn(CommandTarget target, string prefix) =>
        FindInHost(target, prefix)?.Signature
        ?? CephCommandTable.Find(target, prefix)?.Signature
        ?? (target.IsDaemon ? null : CommandNames.FindBuiltIn(prefix)?.Signature);

    /// <summary>A module cannot relax a built-in command by declaring one of the same name.</summary>
    private CommandEntry? FindInHost(CommandTarget target, string prefix) =>
        target.IsDaemon || ChangeRules.FindCephBuiltIn(target, prefix) is not null ? null : commands.Table.Find(prefix);
}
