using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Modules.Calls;

/// <summary>Converts the arguments of a module's command by the signature of its target.</summary>
internal static class ModuleArguments
{
    /// <param name="entry">The command's declaration in this host, if it has one.</param>
    /// <param name="error">Why the command must not be sent, or null.</param>
    public static CommandRequest Convert(
        Plugin sender, CommandTarget target, CommandEntry? entry, CommandRequest request, out string? error)
    {
        error = null;
        var row = ChangeRules.FindCephBuiltIn(target, request.Prefix);
        if (entry is null && !ChangeRules.IsForDaemon(target))
        {
            row ??= CephCommandTable.Find(CephCommandTable.Module, request.Prefix);
        }

        if ((row?.Arguments ?? entry?.Signature.Arguments) is not { } arguments)
        {
            return request;
        }

        if (FindRequiredNull(target, request) is { } name)
        {
            error = $"the argument '{name}' of '{request.Prefix}' must not be null";
            return request;
        }

        if (ArgumentConverter.Convert(request.Command, arguments, out var problem) is { } converted)
        {
            return request with { Command = converted };
        }

        // This host checks its own commands when it runs them. A module of ceph-mgr may rely on a daemon that ignores the argument.
        error = row is null || sender.IsCephPlugin ? null : problem;
        return request;
    }

    /// <summary>Ceph's monitors leave this check to the CLI. Without a required argument, they use an empty value or abort.</summary>
    private static string? FindRequiredNull(CommandTarget target, CommandRequest request)
    {
        if (ChangeRules.FindCephBuiltIn(target, request.Prefix) is not { } row)
        {
            return null;
        }

        var signature = ChangeRules.IsForDaemon(target) ? null : ChangeRules.FindBuiltIn(request.Prefix)?.Signature;
        return row.Arguments.Select(static argument => argument.Name).FirstOrDefault(name => IsNull(name) && IsNeeded(name));

        bool IsNull(string name) => request.Command.TryGetPropertyValue(name, out var value) && value is null;

        bool IsNeeded(string name) => (request.Prefix, name) switch
        {
            ("config-key set" or "config-key put", "val") => request.Input.IsEmpty,
            _ when signature is null => !row.AlwaysReads,
            _ => signature.Arguments.Any(argument => argument.Name == name && argument.IsRequired),
        };
    }
}
