namespace MgrPlatform.Wire.Messages.Quorum;

/// <summary>Ceph's operation codes for <see cref="MMonSync"/>.</summary>
public enum MonSyncOperation : uint
{
    GetCookieFull = 1,
    GetCookieRecent = 2,
    Cookie = 3,
    GetChunk = 4,
    Chunk = 5,
    LastChunk = 6,
    NoCookie = 8,
}
