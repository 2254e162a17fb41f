namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>The mode of a cache tier. The numeric values are Ceph's.</summary>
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
