using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Identifies a name and a key without revealing them: a salted SHA-256 hash that is valid only in this process.</summary>
internal readonly record struct KeyMark(UInt128 Low, UInt128 High)
{
    private static readonly byte[] Salt = RandomNumberGenerator.GetBytes(16);

    // OpenSSL needs longer to set up a hash than to compute it.
    [ThreadStatic]
    private static IncrementalHash? _hash;

    /// <param name="credentials"><c>NAME:KEY</c> in UTF-8.</param>
    public static KeyMark Of(ReadOnlySpan<byte> credentials)
    {
        var hash = _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<UInt128> halves = stackalloc UInt128[2];
        hash.AppendData(Salt);
        hash.AppendData(credentials);
        hash.GetHashAndReset(MemoryMarshal.AsBytes(halves));
        return new KeyMark(halves[0], halves[1]);
    }
}
