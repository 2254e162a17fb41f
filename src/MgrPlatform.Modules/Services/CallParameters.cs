using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Services;

/// <summary>Reads the parameters of a call, which come from a module and may be anything.</summary>
internal static class CallParameters
{
    public const int LongestMessage = 4096;
    public const int LongestName = 128;

    public static string Text(JsonElement parameters, string name) =>
        parameters.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            ? value.GetString()!
            : throw new ModuleCallException(-Errno.Invalid, $"'{name}' must be a text");

    public static string? OptionalText(JsonElement parameters, string name) =>
        !parameters.TryGetProperty(name, out var value) || value.ValueKind == JsonValueKind.Null ? null : Text(parameters, name);

    public static long Number(JsonElement parameters, string name) =>
        parameters.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number)
            ? number
            : 0;

    public static bool Flag(JsonElement parameters, string name) =>
        parameters.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.True;

    public static string Cut(string text) => text.Length > LongestMessage ? text[..LongestMessage] : text;
}
