namespace MgrPlatform.Commands;

/// <summary>The flags of a command description, with Ceph's values.</summary>
[Flags]
public enum CommandFlags
{
    None = 0,

    /// <summary>The receiving monitor handles the command and does not forward it to the leader.</summary>
    NoForward = 1 << 0,

    /// <summary>The command has been removed, and clients do not offer it.</summary>
    Obsolete = 1 << 1,

    /// <summary>The command still works, but it has a replacement and help does not show it.</summary>
    Deprecated = 1 << 2,

    /// <summary>The manager handles the command, not the monitor that describes it.</summary>
    Manager = 1 << 3,

    /// <summary>Ceph's CLI repeats the command automatically.</summary>
    Poll = 1 << 4,

    /// <summary>Works, but is meant for programs and tests; help does not show it.</summary>
    Hidden = 1 << 5,

    /// <summary>An mgrp extension that Ceph ignores. An mgrp monitor that relays this command does not log its arguments.</summary>
    SecretArguments = 1 << 16,
}
