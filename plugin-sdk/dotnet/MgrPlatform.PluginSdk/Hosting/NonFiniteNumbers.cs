using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>JSON has no NaN or infinity, so the host cannot find them in a command.</summary>
internal static class NonFiniteNumbers
{
    public static string? FindProblem(JsonObject command) => command
        .Where(static argument => IsIn(argument.Value))
        .Select(argument => $"the argument '{argument.Key}' of '{command["prefix"]}' must be a finite number")
        .FirstOrDefault();

    private static bool IsIn(JsonNode? node) => node switch
    {
        JsonArray list => list.Any(IsIn),
        JsonValue value when value.TryGetValue<double>(out var number) => !double.IsFinite(number),
        JsonValue value when value.TryGetValue<float>(out var number) => !float.IsFinite(number),
        _ => false,
    };
}
