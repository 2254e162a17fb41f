using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Data.Basics;

/// <summary>Reads the parameters of a call, which come from a module and may be anything.</summary>
internal static class CallParameters
{
    public const int MaxMessageLength = 4096;
    public const int MaxNameLength = 128;

    /// <exception cref="FormatException">It is missing.</exception>
    public static JsonElement Required(JsonElement parameters, string name) =>
        parameters.TryGetProperty(name, out var value) ? value : throw new FormatException($"'{name}' is missing");

    public static string Text(JsonElement parameters, string name) =>
        parameters.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            ? value.GetString()!
            : throw new ModuleCallException(-Errno.Invalid, $"'{name}' must be a string");

    public static string? OptionalText(JsonElement parameters, string name) =>
        !parameters.TryGetProperty(name, out var value) || value.ValueKind == JsonValueKind.Null ? null : Text(parameters, name);

    /// <summary>Null unless there is such a string. Never throws.</summary>
    public static string? TextOrNull(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            ? value.GetString()
            : null;

    public static long Number(JsonElement parameters, string name) =>
        parameters.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number)
            ? number
            : 0;

    public static bool Flag(JsonElement parameters, string name) =>
        parameters.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.True;

    /// <summary>Text that is shown on one line: shortened, and without control characters.</summary>
    public static string Line(string text) => ModuleText.OneLine(Cut(text));

    /// <summary>Text that may have several lines: shortened, without other control characters, continuation lines indented.</summary>
    public static string Lines(string text) => ControlCharacters.ReplaceForLog(Cut(text).TrimEnd('\n'));

    public static string Cut(string text) => text.Length > MaxMessageLength ? text[..MaxMessageLength] : text;
}
