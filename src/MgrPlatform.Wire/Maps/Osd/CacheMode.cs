namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>What a cache tier does with requests, by Ceph's numbers.</summary>
public enum CacheMode : byte
{
    None,
    WriteBack,
    Forward,
    ReadOnly,
    ReadForward,
    ReadProxy,
    Proxy,
}
