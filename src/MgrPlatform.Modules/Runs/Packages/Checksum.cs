using System.Security.Cryptography;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>SHA-256 as <c>sha256sum</c> prints it.</summary>
public static class Checksum
{
    public static string OfFile(string path)
    {
        using var file = File.OpenRead(path);
        return Convert.ToHexStringLower(SHA256.HashData(file));
    }
}
