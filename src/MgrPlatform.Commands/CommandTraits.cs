namespace MgrPlatform.Commands;

/// <summary>What a daemon knows of a command of its own, and tells no client.</summary>
[Flags]
public enum CommandTraits
{
    None = 0,

    /// <summary>It changes something. Of monitors only the leader does it.</summary>
    Write = 1 << 0,

    /// <summary>It is about the monitor that gets it, which answers without a quorum.</summary>
    Local = 1 << 1,

    /// <summary>Its arguments may be secrets: it stays out of the audit log.</summary>
    Secret = 1 << 2,

    /// <summary>Its compact JSON ends with a newline, as Ceph's does.</summary>
    Newline = 1 << 3,

    /// <summary>Daemons send it to each other; it is in no description.</summary>
    Internal = 1 << 4,

    /// <summary>It needs <c>allow *</c>. A declaration cannot say so: Ceph's monitors know only the letters r, w and x.</summary>
    Admin = 1 << 5,

    /// <summary>It stores what a monitor of format 1 would misread, and waits for the last of those to be upgraded.</summary>
    Format2 = 1 << 6,

    /// <summary>It belongs to a Ceph feature that mgrp lacks. It has no handler, and fails with its help text as the reason.</summary>
    Unsupported = 1 << 7,
}
