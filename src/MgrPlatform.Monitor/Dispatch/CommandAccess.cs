using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Decides whether a caller may run a command, from its caps, the declared arguments and the file systems that they resolve to.
/// Each method returns the error for the caller, or null if the command may run.
/// </summary>
internal static class CommandAccess
{
    /// <summary>The part of the decision that needs no state, so that any monitor can refuse a command at once.</summary>
    public static CommandException? Check(CommandDeclaration command, CommandCall call)
    {
        var isForCaller = !command.Traits.HasFlag(CommandTraits.Internal) || call.Session.Type == EntityType.Monitor;
        return isForCaller && call.Session.Caps.Allow(Request(command, call)) ? null : new(Errno.AccessDenied, "access denied");
    }

    /// <summary>A module runs a command such as <c>fs volume rm</c> with the manager's key, which covers every file system.</summary>
    public static CommandException? CheckRelayed(CommandDeclaration command, CommandCall call)
    {
        var changesFilesystem = call.Arguments.Prefix.StartsWith("fs ", StringComparison.Ordinal)
            && CapParser.Needs(command.Permission).HasFlag(CapPermissions.Write);
        return Check(command, call) ?? CheckFilesystems(command, call, changesFilesystem ? FsTargets.Named(command, call.Arguments) : []);
    }

    /// <param name="pending">The map that the handler will see. In the committed one, a daemon may still serve another file system.</param>
    public static CommandException? CheckChange(CommandDeclaration command, CommandCall call, FsMap pending) =>
        CheckFilesystems(command, call, FsTargets.Changed(command, call.Arguments, pending));

    private static CommandException? CheckFilesystems(CommandDeclaration command, CommandCall call, string[] filesystems)
    {
        var caps = call.Session.Caps;
        if (filesystems.FirstOrDefault(name => !caps.Allow(Request(command, call) with { Filesystem = name })) is not { } denied)
        {
            return null;
        }

        // The reply must not reveal whether a hidden file system exists, or which one a daemon serves.
        var isHidden = caps.Filesystems is { Count: > 0 } visible && !visible.Contains(denied);
        var isLookup = call.Arguments.Prefix != "fs new" && FsTargets.Named(command, call.Arguments).Contains(denied);
        if (isHidden && isLookup)
        {
            return new(Errno.NotFound, $"Filesystem not found: '{denied}'");
        }

        var scope = denied.Length == 0 ? "all file systems" : "that file system";
        return new(Errno.PermissionDenied, $"Permission denied: the mon caps of {call.Session.Name} lack 'rw' for {scope}");
    }

    private static CapRequest Request(CommandDeclaration command, CommandCall call)
    {
        var needed = CapParser.Needs(command.Permission);
        var arguments = call.Arguments.ToTexts(command);
        return new CapRequest(call.Session.Name, command.Service, call.Arguments.Prefix, needed, call.Session.Socket.EndPoint?.Address)
        {
            Arguments = arguments,
            CephSpellings = CephSpelling.Of(command, arguments),
        };
    }
}
