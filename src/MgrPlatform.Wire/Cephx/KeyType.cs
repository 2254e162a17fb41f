namespace MgrPlatform.Wire.Cephx;

/// <summary>The ciphers of cephx keys. Each encoded key includes its type, and one session may use keys of both types.</summary>
public enum KeyType : ushort
{
    None = 0,

    /// <summary>AES-128-CBC with a fixed IV and no authentication. It was Ceph's only cipher before the fix for CVE-2025-30156.</summary>
    Aes = 1,

    /// <summary>aes256-cts-hmac-sha384-192 of RFC 8009.</summary>
    Aes256k = 2,
}
