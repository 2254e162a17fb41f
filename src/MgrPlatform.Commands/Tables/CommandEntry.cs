namespace MgrPlatform.Commands;

/// <summary>A command in a <see cref="CommandTable"/>, with its owner, its declaration and its parsed signature.</summary>
/// <param name="Owner">A module's name, <see cref="CommandTable.HostOwner"/> or <see cref="CommandTable.ClusterOwner"/>.</param>
public sealed record CommandEntry(string Owner, CommandDeclaration Declaration, CommandSignature Signature)
{
    public CommandFlags Flags => Declaration.Flags;

    public string Service => Declaration.Service;

    /// <summary>The module that owns the command; empty if the owner is not a module.</summary>
    public string Module => Owner.StartsWith('<') ? "" : Owner;

    /// <summary>
    /// The command's position in the server's descriptions, starting at 1; 0 for a command that was declared locally.
    /// </summary>
    public int Position { get; init; }

    public string Prefix => Signature.Prefix;

    /// <summary>Whether help and completion list the command.</summary>
    public bool IsShown => (Flags & (CommandFlags.Obsolete | CommandFlags.Deprecated | CommandFlags.Hidden)) == 0;
}
