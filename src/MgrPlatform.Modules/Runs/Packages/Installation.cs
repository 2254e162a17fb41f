using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>The cluster's record of an installed module. It is a single key, so changes are atomic.</summary>
/// <param name="Previous">What a rollback goes back to.</param>
/// <param name="RolledBack">The last change was a manual rollback. Only earlier releases read it.</param>
/// <param name="Watch">Set until an upgrade has passed its watch.</param>
internal sealed record Installation(
    int Format, StoredPackage Current, StoredPackage? Previous = null, bool RolledBack = false, PendingWatch? Watch = null)
{
    public const int CurrentFormat = 1;

    /// <summary>The monitors' default limit for the value of a key.</summary>
    private const int MaxBytes = 64 * 1024;

    /// <summary>A digest is longer than this, so it cannot be mistaken for a value.</summary>
    private const int MaxLiteralLength = 32;

    /// <summary>The ID of the options and data that arrive with this record.</summary>
    public string? Change { get; init; }

    /// <summary>What a rollback sets the options to that arrived with <see cref="Current"/>. Null for one that was not set.</summary>
    public Dictionary<string, string?>? PreviousOptions { get; init; }

    /// <summary>The values that those options got, after <see cref="Abridge"/>.</summary>
    public Dictionary<string, string?>? Options { get; init; }

    /// <summary>The version that the last change has undone, if that was a manual or an automatic rollback.</summary>
    public string? RolledBackFrom { get; init; }

    /// <summary>The keys of the last commands that changed the module's package, newest first, so that a resent one runs once.</summary>
    public string[]? Requests { get; init; }

    [JsonIgnore]
    public IEnumerable<StoredPackage> Packages => new[] { Current, Previous, Watch?.Older }.OfType<StoredPackage>();

    /// <summary>The checksum of the package that a plugin's folder was unpacked from. For other folders it is just a name.</summary>
    public static string ChecksumOf(string folder) => Path.GetFileName(Path.GetDirectoryName(folder)) ?? "";

    /// <summary>Replaces a long value with its digest, which is enough to notice a later change.</summary>
    public static string? Abridge(string? value) => value is { Length: > MaxLiteralLength }
        ? $"sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(value)), 0, 16)}"
        : value;

    /// <summary>
    /// Omits the new values of the options if the record would not fit into a key with them, so that they never prevent an upgrade. A
    /// rollback then restores all earlier values.
    /// </summary>
    public Installation FitIntoKey() => JsonSerializer.SerializeToUtf8Bytes(this, PackageJson.Default.Installation).Length <= MaxBytes
        ? this
        : this with { Options = null, Watch = Watch is null ? null : Watch with { OlderValues = null } };
}
