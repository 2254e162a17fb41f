namespace MgrPlatform.Wire.Handshake;

/// <summary>The authentication methods, with Ceph's codes.</summary>
public enum AuthMethod : uint
{
    Unknown = 0,
    None = 1,
    Cephx = 2,
}
