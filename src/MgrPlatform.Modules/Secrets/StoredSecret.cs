using System.Text.Json;
using System.Text.Json.Serialization;

namespace MgrPlatform.Modules.Secrets;

/// <summary>The stored form of a secret option: the value of one key.</summary>
internal sealed record StoredSecret(int Format, string Value, DateTimeOffset Changed)
{
    private const int CurrentFormat = 1;

    public static string Write(string value, DateTimeOffset changed) =>
        JsonSerializer.Serialize(new StoredSecret(CurrentFormat, value, changed), SecretJson.Default.StoredSecret);

    /// <returns>Null for a value that is damaged or has a later format. The option then counts as not set.</returns>
    public static StoredSecret? Read(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, SecretJson.Default.StoredSecret) is { Format: CurrentFormat } secret ? secret : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public override string ToString() => nameof(StoredSecret);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StoredSecret))]
internal sealed partial class SecretJson : JsonSerializerContext;
