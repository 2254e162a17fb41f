namespace MgrPlatform.Commands;

/// <summary>Properties of a built-in command that the daemon uses internally and does not send to clients.</summary>
[Flags]
public enum CommandTraits
{
    None = 0,

    /// <summary>The command changes state. Among monitors, only the leader runs it.</summary>
    Write = 1 << 0,

    /// <summary>The command concerns only the receiving monitor, which handles it even without a quorum.</summary>
    Local = 1 << 1,

    /// <summary>The arguments may be secrets, so the command is not written to the audit log.</summary>
    Secret = 1 << 2,

    /// <summary>The command's compact JSON output ends with a newline, as it does in Ceph.</summary>
    Newline = 1 << 3,

    /// <summary>Only daemons send the command, and it is left out of the command descriptions.</summary>
    Internal = 1 << 4,

    /// <summary>
    /// The command needs <c>allow *</c>. A declaration cannot express that, because Ceph's monitors know only r, w and x.
    /// </summary>
    Admin = 1 << 5,

    /// <summary>It belongs to a Ceph feature that mgrp lacks. It has no handler, and fails with its help text as the reason.</summary>
    Unsupported = 1 << 6,
}
