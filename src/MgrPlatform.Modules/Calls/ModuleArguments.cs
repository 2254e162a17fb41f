using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Dispatch;
using MgrPlatform.Modules.Lifecycle;

namespace MgrPlatform.Modules.Calls;

/// <summary>Applies the signature of its target to a command that a module sends.</summary>
internal sealed class ModuleArguments(ModuleDirectory modules, ModuleCommandTable commands)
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
    public (CommandTarget, CommandRequest) BindLine(CommandRequest line)
    {
        var (target, command) = CommandLineBinder.Bind(line.Prefix, FindSignature);
        var request = line with { Command = command };
        return (FindInHost(target, request.Prefix) is null ? target : new CommandTarget("mgr", ""), request);
    }

    /// <param name="error">Why the command must not be sent, or null.</param>
    public CommandRequest Validate(Plugin sender, CommandTarget target, CommandRequest request, out string? error)
    {
        error = null;
        if (FindSignature(target, request.Prefix) is not { } signature)
        {
            return request;
        }

        // ceph-mgr never checks the declarations of its modules, so those of an unknown one may demand more than it needs.
        var row = CephCommandTable.Find(target, request.Prefix);
        var isUnreliable = row is null && FindInHost(target, request.Prefix) is { } entry
            && modules.Find(entry.Module) is { HasManifest: false };
        var validator = new CommandValidator(signature.Arguments, row?.Exceptions ?? ArgumentExceptions.None)
        {
            PassesInvalidValues = sender.IsCephPlugin || isUnreliable,
        };
        if (validator.Validate(request.Command, !request.Input.IsEmpty, out var problem) is { } converted)
        {
            return request with { Command = converted };
        }

        error = isUnreliable ? null : problem;
        return request;
    }

    private CommandSignature? FindSignature(CommandTarget target, string prefix) =>
        FindInHost(target, prefix)?.Signature
        ?? CephCommandTable.Find(target, prefix)?.Signature
        ?? (target.IsDaemon ? null : ChangeRules.FindBuiltIn(prefix)?.Signature);

    /// <summary>A module cannot relax a built-in command by declaring one of the same name.</summary>
    private CommandEntry? FindInHost(CommandTarget target, string prefix) =>
        target.IsDaemon || ChangeRules.FindCephBuiltIn(target, prefix) is not null ? null : commands.Table.Find(prefix);
}
