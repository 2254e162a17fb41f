namespace MgrPlatform.Monitor.Services.Osd.Tiers;

/// <summary>What a cache tier does with requests, by Ceph's numbers.</summary>
internal enum CacheMode : byte
{
    None,
    WriteBack,
    Forward,
    ReadOnly,
    ReadForward,
    ReadProxy,
    Proxy,
}
