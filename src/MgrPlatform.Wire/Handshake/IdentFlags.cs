namespace MgrPlatform.Wire.Handshake;

/// <summary>The session flags of a <see cref="ClientIdent"/> or <see cref="ServerIdent"/>.</summary>
[Flags]
public enum IdentFlags : ulong
{
    None = 0,

    /// <summary>The session ends when its connection fails, and no messages are resent.</summary>
    Lossy = 1,
}
