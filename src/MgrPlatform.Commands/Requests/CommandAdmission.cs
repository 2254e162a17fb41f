using MgrPlatform.Commands.Caps;

namespace MgrPlatform.Commands;

/// <summary>Checks a command's arguments against its declaration, and the sender's caps against the declared permission.</summary>
public static class CommandAdmission
{
    /// <param name="admitted">The request with its arguments converted to their declared types.</param>
    /// <param name="passesMisfits">
    /// Passes on arguments that do not match the declaration unchanged, as ceph-mgr does for its modules.
    /// </param>
    /// <returns>The error reply, or null if the command may run.</returns>
    public static CommandResult? Refuse(
        CommandEntry entry, CommandRequest request, out CommandRequest admitted, bool passesMisfits = false)
    {
        var binding = CommandMapCheck.Bind(entry, request.Command);
        if (passesMisfits && !binding.IsBound)
        {
            binding = new CommandBinding(entry, request.Command, "");
        }

        admitted = request with { Command = binding.Command ?? request.Command, Declaration = entry.Declaration };
        if (!binding.IsBound)
        {
            return binding.Failure;
        }

        var isAdmin = entry.Declaration.Traits.HasFlag(CommandTraits.Admin);
        var isRelayed = request.Caller.Entity.StartsWith("mon.", StringComparison.Ordinal);
        if (isRelayed && SecretArguments.AreGiven(entry.Declaration, admitted.Command))
        {
            return CommandResult.Failure(
                Errno.AccessDenied,
                $"'{entry.Prefix}' has a secret argument, so send it directly to the manager, as the ceph CLI does. "
                    + "Ceph's monitors log the commands that they relay; if this cluster has such monitors, change the secret");
        }

        if (isAdmin && isRelayed)
        {
            // A monitor admits a command by its r, w and x alone, so it has not checked for 'allow *'.
            return CommandResult.Failure(
                Errno.AccessDenied, $"send '{entry.Prefix}' directly to the manager, as the ceph CLI does, not through a monitor");
        }

        var needs = isAdmin ? CommandPermission.Everything : entry.Declaration.Permission;
        var asked = new CommandPermission(entry.Module, entry.Prefix, binding.Arguments, needs)
        {
            Service = entry.Service,
            SecretNames = entry.Declaration.SecretNames,
            CephSpellings = CephSpelling.Of(entry.Declaration, binding.Arguments),
        };
        return request.Caller.IsAllowed(asked) ? null : CommandResult.Failure(
            Errno.AccessDenied,
            $"{CephPhrases.AccessDenied} {request.Caller.Entity} may not send '{entry.Prefix}': "
                + $"its mgr capabilities lack '{needs}' for it");
    }
}
