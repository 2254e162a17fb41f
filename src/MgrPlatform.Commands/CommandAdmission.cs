namespace MgrPlatform.Commands;

/// <summary>Holds a command against its declaration, and its sender against what the declaration asks for.</summary>
public static class CommandAdmission
{
    /// <param name="admitted">With its arguments as declared.</param>
    /// <param name="passesMisfits">Arguments that are not as declared go on as they came, as to ceph-mgr's modules.</param>
    /// <returns>The refusal, or null when it may be carried out.</returns>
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
            // A monitor passes a command on under its own name, which may do everything.
            return CommandResult.Failure(
                Errno.AccessDenied, $"send '{entry.Prefix}' directly to the manager, as the ceph CLI does, not through a monitor");
        }

        var needs = isAdmin ? CommandPermission.Everything : entry.Declaration.Permission;
        var asked = new CommandPermission(entry.Module, entry.Prefix, binding.Arguments, needs)
        {
            Service = entry.Service, SecretNames = entry.Declaration.SecretNames,
        };
        return request.Caller.IsAllowed(asked) ? null : CommandResult.Failure(
            Errno.AccessDenied,
            $"access denied: {request.Caller.Entity} may not send '{entry.Prefix}': its mgr capabilities lack '{needs}' for it");
    }
}
