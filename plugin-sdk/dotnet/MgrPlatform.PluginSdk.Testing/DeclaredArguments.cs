using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>A declared command, against which the arguments of a test are checked as a client's would be.</summary>
internal sealed class DeclaredArguments
{
    private readonly List<Dictionary<string, string>> _arguments;

    public DeclaredArguments(JsonNode declaration)
    {
        var words = ((string)declaration["cmd"]!).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Prefix = string.Join(' ', words.TakeWhile(static word => !word.Contains('=')));
        Permission = (string)declaration["perm"]!;
        _arguments = [.. words.Where(static word => word.Contains('=')).Select(Fields)];
    }

    public string Prefix { get; }

    public string Permission { get; }

    /// <returns>Why the command would be refused, or null.</returns>
    public string? FindProblem(JsonObject given)
    {
        var names = _arguments.Select(static argument => argument["name"]).ToList();
        if (given.Select(static pair => pair.Key).Except([.. names, "prefix", "format", "target"]).FirstOrDefault() is { } unknown)
        {
            return $"'{Prefix}' has no argument '{unknown}'; it has {(names.Count == 0 ? "none" : string.Join(", ", names))}";
        }

        return _arguments.Select(argument => Check(argument, given[argument["name"]])).FirstOrDefault(static found => found is not null);
    }

    private static Dictionary<string, string> Fields(string descriptor) => descriptor.Split(',')
        .Select(static field => field.Split('=', 2))
        .Where(static parts => parts.Length == 2)
        .ToDictionary(static parts => parts[0], static parts => parts[1]);

    private static string? Check(Dictionary<string, string> argument, JsonNode? given)
    {
        JsonNode?[] values = given switch
        {
            null => [],
            JsonArray list when argument.GetValueOrDefault("n") == "N" => [.. list],
            _ => [given],
        };
        if (values.Length == 0)
        {
            var isOptional = argument.GetValueOrDefault("req") is "false" or "False";
            return isOptional ? null : $"the argument '{argument["name"]}' is missing";
        }

        var expected = values.Select(value => FindExpected(argument, value)).FirstOrDefault(static found => found is not null);
        return expected is null ? null : $"the argument '{argument["name"]}' must be {expected}";
    }

    /// <returns>What the value should have been, or null if it is valid.</returns>
    private static string? FindExpected(Dictionary<string, string> argument, JsonNode? value)
    {
        var text = ValueConversion.ScalarText(value) ?? "";
        var isText = value?.GetValueKind() == JsonValueKind.String;
        return argument.GetValueOrDefault("type") switch
        {
            "CephInt" when !Converts(text, typeof(long)) && !Converts(text, typeof(ulong)) => "a whole number",
            "CephFloat" when !Converts(text, typeof(double)) => "a number",
            "CephInt" or "CephFloat" => FindRange(argument.GetValueOrDefault("range"), Number(text)),
            "CephBool" => Converts(text, typeof(bool)) ? null : "true or false",
            "CephOsdName" => Regex.IsMatch(text, @"^(osd\.)?([0-9]+|\*)$") ? null : "an OSD's number or name",
            _ when !isText => "text",
            "CephChoices" when argument.GetValueOrDefault("strings", "").Split('|') is var choices && !choices.Contains(text) =>
                $"one of {string.Join(", ", choices)}",
            "CephUUID" when !Converts(text, typeof(Guid)) => "a UUID",
            "CephPgid" when !Regex.IsMatch(text, @"^[0-9]+\.[0-9a-fA-F]+$") => "a PG ID such as 1.2f",
            _ when argument.TryGetValue("goodchars", out var allowed) && !Regex.IsMatch(text, $@"^(?:{allowed})*\z") =>
                $"made of the characters {allowed}",
            _ => null,
        };
    }

    private static string? FindRange(string? range, double value) => range?.Split('|', StringSplitOptions.RemoveEmptyEntries) switch
    {
        [var min] when value < Number(min) => $"{min} or more",
        [var min, var max] when value < Number(min) || value > Number(max) => $"from {min} to {max}",
        _ => null,
    };

    private static bool Converts(string text, Type type) => ValueConversion.TryConvert(text, type, out _);

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
