using System.Text.Json.Serialization;

namespace MgrPlatform.Modules.Features.Actions;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ActionPage))]
[JsonSerializable(typeof(ModuleAction[]), TypeInfoPropertyName = "Actions")]
internal sealed partial class ActionJson : JsonSerializerContext;
