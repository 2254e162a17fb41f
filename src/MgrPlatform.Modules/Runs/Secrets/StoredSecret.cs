using System.Text.Json.Serialization;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Runs.Secrets;

/// <summary>The stored form of a secret option: the value of one key.</summary>
internal sealed record StoredSecret(int Format, string Value, DateTimeOffset Changed)
{
    public const int CurrentFormat = 1;

    /// <summary>Named <c>MODULE/OPTION</c>.</summary>
    public static readonly RecordSet<StoredSecret> Records = new(ModuleSecrets.Prefix, CurrentFormat, SecretJson.Default.StoredSecret)
    {
        Fallback = "The secret counts as not set; set it with 'ceph module secret set {module} {item} -i FILE'",
        IsPurged = true,
    };

    public override string ToString() => nameof(StoredSecret);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StoredSecret))]
internal sealed partial class SecretJson : JsonSerializerContext;
