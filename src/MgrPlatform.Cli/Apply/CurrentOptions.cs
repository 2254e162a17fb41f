using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Options;

namespace MgrPlatform.Cli.Apply;

/// <summary>Compares the file's options with the output of <c>module options</c>, by the host's rules for values.</summary>
internal sealed class CurrentOptions(string module, JsonArray rows)
{
    private readonly OptionTable _table = new(module, rows.Select(static row => Declare(row!)));

    public bool IsSecret(FileNode option) => Flag(option, "secret");

    public bool NeedsReload(FileNode option) => Flag(option, "needs_reload");

    /// <returns>The text to store, or null if the option already has this value.</returns>
    /// <exception cref="ApplyException">The option is unknown or secret, or the value is invalid.</exception>
    public string? FindChange(FileNode option)
    {
        if (IsSecret(option))
        {
            throw new ApplyException(
                option.Line, $"{option.Key} is secret; remove it here, and use the command 'module secret set {module} {option.Key}'");
        }

        var text = _table.Find(option.Key)?.Type == "bool" && option.AsBoolean() is { } flag ? $"{(JsonNode)flag}" : option.Text!;
        var wanted = _table.Parse(option.Key, text, out var error) ?? throw new ApplyException(option.Line, error);
        return FindStored(option) == wanted.Text ? null : wanted.Text;
    }

    /// <returns>The normalized value; null if the option is not set, or its value is secret or invalid.</returns>
    public string? FindStored(FileNode option) =>
        Flag(option, "is_set") && !IsSecret(option) ? Normalize(option, $"{Row(option)!["value"]}") : null;

    /// <returns>Null if there is no value, or it is invalid.</returns>
    public string? Normalize(FileNode option, string? value) => value is null ? null : _table.Parse(option.Key, value, out _)?.Text;

    /// <summary>Free text is not shown, because Ceph's modules keep passwords in options that are not marked as secret.</summary>
    public string Describe(FileNode option, string value) =>
        _table.Find(option.Key) is { Type: "str", EnumAllowed.IsEmpty: true }
            ? $"set {option.Key}"
            : $"set {option.Key} to {ShellWords.Quote(value)}";

    private static OptionDeclaration Declare(JsonNode row)
    {
        // The mark keeps a refused value out of the error message.
        var option = new OptionDeclaration($"{row["name"]}", $"{row["type"]}", null, "", "", null, null, [], [], [], Runtime: false)
        {
            IsSecret = true,
        };
        if (row["enum_allowed"] is JsonArray { Count: > 0 } values)
        {
            return option with { EnumAllowed = [.. values.Select(static value => $"{value}")] };
        }

        return $"{row["allowed"]}".Split("..") is [var min, var max]
            ? option with { Min = min.Length > 0 ? min : null, Max = max.Length > 0 ? max : null }
            : option;
    }

    private JsonNode? Row(FileNode option) => rows.FirstOrDefault(row => $"{row!["name"]}" == option.Key);

    private bool Flag(FileNode option, string name) => (bool?)Row(option)?[name] == true;
}
