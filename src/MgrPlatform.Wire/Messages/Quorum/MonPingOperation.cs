namespace MgrPlatform.Wire.Messages.Quorum;

/// <summary>Ceph's operation codes for <see cref="MMonPing"/>.</summary>
public enum MonPingOperation : byte
{
    Ping = 1,
    Reply = 2,
}
