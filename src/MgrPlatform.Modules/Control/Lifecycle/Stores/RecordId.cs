using System.Security.Cryptography;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

internal static class RecordId
{
    /// <summary>A name for a stored record that sorts by its time, and that no other manager chooses.</summary>
    public static string Create(TimeProvider time) =>
        $"{time.GetUtcNow().ToUnixTimeMilliseconds()}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
}
