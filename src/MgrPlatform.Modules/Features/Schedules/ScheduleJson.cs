using System.Text.Json.Serialization;

namespace MgrPlatform.Modules.Features.Schedules;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ScheduleRecord))]
[JsonSerializable(typeof(PauseRecord))]
internal sealed partial class ScheduleJson : JsonSerializerContext;
