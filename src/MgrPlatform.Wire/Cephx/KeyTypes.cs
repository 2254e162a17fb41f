namespace MgrPlatform.Wire.Cephx;

/// <summary>Ceph's names and sizes for key types.</summary>
public static class KeyTypes
{
    public static string ToName(this KeyType type) => type switch
    {
        KeyType.None => "none",
        KeyType.Aes => "aes",
        KeyType.Aes256k => "aes256k",
        _ => "unknown",
    };

    /// <summary>Returns the key length in bytes, or -1 for an unknown type.</summary>
    public static int SecretSize(this KeyType type) => type switch
    {
        KeyType.None => 0,
        KeyType.Aes => 16,
        KeyType.Aes256k => 32,
        _ => -1,
    };
}
