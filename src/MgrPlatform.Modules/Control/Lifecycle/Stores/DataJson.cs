using System.Text.Json.Serialization;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PendingChange))]
[JsonSerializable(typeof(PurgeRecord))]
[JsonSerializable(typeof(StoreCopyRecord))]
[JsonSerializable(typeof(TransactionRecord))]
internal sealed partial class DataJson : JsonSerializerContext;
