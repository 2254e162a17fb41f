using System.Security.Cryptography;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>The stored form of an API key. It can verify the key, but cannot be used in its place.</summary>
internal sealed record KeyHash(byte[] Salt, byte[] Hash, int Iterations)
{
    // Keys are 256 random bits and cannot be guessed. The iterations only protect a weak key if the store leaks.
    private const int DefaultIterations = 20_000;
    private const int SaltLength = 16;
    private const int HashLength = 32;

    public static KeyHash Of(string key)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltLength);
        return new KeyHash(salt, Derive(key, salt, DefaultIterations), DefaultIterations);
    }

    /// <summary>Takes the same time whether the key is right or not.</summary>
    public bool Matches(string key) => CryptographicOperations.FixedTimeEquals(Derive(key, Salt, Iterations), Hash);

    private static byte[] Derive(string key, byte[] salt, int iterations) =>
        Rfc2898DeriveBytes.Pbkdf2(key, salt, iterations, HashAlgorithmName.SHA256, HashLength);
}
