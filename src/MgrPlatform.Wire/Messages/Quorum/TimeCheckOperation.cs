namespace MgrPlatform.Wire.Messages.Quorum;

/// <summary>Ceph's operation codes for <see cref="MTimeCheck2"/>.</summary>
public enum TimeCheckOperation
{
    Ping = 1,
    Pong = 2,
    Report = 3,
}
