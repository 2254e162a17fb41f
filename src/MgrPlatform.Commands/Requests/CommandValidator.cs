using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>
/// Does for an outgoing command what Ceph's CLI does. Ceph's daemons rely on that: they reject <c>1</c> where they expect <c>1.0</c>, and
/// without a required argument they use an empty value or abort.
/// </summary>
public sealed class CommandValidator(ImmutableArray<ArgumentDeclaration> arguments, ArgumentExceptions exceptions)
{
    /// <summary>Daemons accept more values than they declare, and a sender may rely on that.</summary>
    public ArgumentChecks Checks { get; init; } = ArgumentChecks.All;

    /// <param name="error">Names the argument. It never quotes a value, which may be a secret.</param>
    /// <returns>A copy with the JSON types that the target expects and without null arguments, or null with an error.</returns>
    public JsonObject? Validate(JsonObject command, bool hasInput, out string error)
    {
        error = "";
        var converted = new JsonObject();
        var replaced = hasInput && exceptions.Input.All(name => command[name] is null) ? exceptions.Input : [];
        foreach (var (name, given) in command)
        {
            var argument = Find(name);
            if (given is null && !replaced.Contains(name) && (argument is { IsRequired: true } || exceptions.NotNull.Contains(name)))
            {
                return Refuse(command, name, "must not be null", out error);
            }

            if (IsHarmfullyEmpty(name, given))
            {
                return Refuse(command, name, "must not be empty", out error);
            }

            if (given is null || (argument is { IsChoiceFlag: true } && $"{given}" == "false"))
            {
                continue;
            }

            var value = argument is null ? CopyUndeclared(given) : Convert(argument, given);

            if (value is null && MustBeValid(name, given))
            {
                return Refuse(command, name, $"must be {Describe(argument, given)}", out error);
            }

            converted[name] = value ?? given.DeepClone();
        }

        var missing = arguments.Where(static argument => argument.IsRequired)
            .Select(static argument => argument.Name)
            .Except(replaced)
            .Except(Checks < ArgumentChecks.Values ? exceptions.Omitted : [])
            .FirstOrDefault(name => !converted.ContainsKey(name));
        if (missing is not null)
        {
            return Refuse(command, missing, "is missing", out error);
        }

        // The target ignores an unknown argument, so a misspelled filter would apply the command to everything.
        var absent = exceptions.NotNull.Except(replaced).FirstOrDefault(name => !converted.ContainsKey(name));
        return Checks >= ArgumentChecks.Values && absent is not null && FindUndeclared(converted) is { } unknown
            ? Refuse(command, unknown, $"is unknown, and without '{absent}' the command would do more; rename or remove it", out error)
            : converted;
    }

    private string? FindUndeclared(JsonObject command) => command.Select(static member => member.Key)
        .Except(["prefix", "format", "target", .. exceptions.NotNull])
        .FirstOrDefault(name => Find(name) is null);

    private static JsonObject? Refuse(JsonObject command, string name, string problem, out string error)
    {
        error = $"the argument '{name}' of '{command["prefix"]}' {problem}";
        return null;
    }

    /// <summary>A daemon may treat a list that it cannot read as absent.</summary>
    private bool MustBeValid(string name, JsonNode given) =>
        Checks >= ArgumentChecks.Values || (given is not JsonValue && exceptions.NotNull.Contains(name));

    private bool IsHarmfullyEmpty(string name, JsonNode? given) => given switch
    {
        JsonArray list => list.Count == 0 && exceptions.NotNull.Contains(name),
        JsonValue value => exceptions.NotEmpty.Contains(name) && value.ToString().Length == 0,
        _ => false,
    };

    private ArgumentDeclaration? Find(string name)
    {
        var declared = arguments.FirstOrDefault(argument => argument.Name == name);
        if (declared is null || declared.IsChoiceFlag)
        {
            return declared;
        }

        if (Checks >= ArgumentChecks.Values && !exceptions.Unchecked.Contains(name))
        {
            return declared;
        }

        // An unchecked value still gets its JSON type.
        return declared.Type is ArgumentType.Int or ArgumentType.Float or ArgumentType.Bool or ArgumentType.OsdName or ArgumentType.Pgid
            ? declared with { Range = null }
            : declared with { Type = ArgumentType.String, GoodCharacters = null, Range = null };
    }

    /// <summary>Ceph refuses a command that contains an object, even in an argument that it does not use.</summary>
    private static JsonNode? CopyUndeclared(JsonNode given) =>
        given is JsonValue || (given is JsonArray list && list.All(static element => element is JsonValue)) ? given.DeepClone() : null;

    private JsonNode? Convert(ArgumentDeclaration argument, JsonNode given)
    {
        if (!argument.IsList)
        {
            return ConvertOne(argument, given);
        }

        var elements = given is JsonArray list ? list.ToArray() : [given];
        var values = Array.ConvertAll(elements, element => ConvertOne(argument, element));
        var needsElement = argument.IsRequired && (Checks == ArgumentChecks.All || exceptions.Replaces.Contains(argument.Name));
        return values.Contains(null) || (values.Length == 0 && needsElement) ? null : new JsonArray(values);
    }

    private JsonNode? ConvertOne(ArgumentDeclaration argument, JsonNode? given)
    {
        if (given is not JsonValue value)
        {
            return null;
        }

        var text = value.ToString();
        return argument.Type switch
        {
            ArgumentType.Int or ArgumentType.OsdName when value.TryGetValue<decimal>(out var number) => ToInteger(argument, number),
            ArgumentType.Bool when ArgumentJson.IsOptionWord(argument, text) => JsonValue.Create(true),
            ArgumentType.Pgid when value.GetValueKind() != JsonValueKind.String => null, // As numbers, 1.1 and 1.10 are equal.
            ArgumentType.Pgid when Checks < ArgumentChecks.Values => JsonValue.Create(text),
            ArgumentType.Choices when argument.IsChoiceFlag && text == "true" => JsonValue.Create(argument.Choices[0]),
            ArgumentType.Choices when text.Length == 0 && !argument.IsRequired => JsonValue.Create(text), // Ceph reads it as absent.
            _ => ArgumentText.Read(argument, text, partial: false, out _),
        };
    }

    private static JsonNode? ToInteger(ArgumentDeclaration argument, decimal number) =>
        decimal.IsInteger(number) && number is >= long.MinValue and <= long.MaxValue && argument.Range?.Contains((double)number) != false
            ? NumberText.IntNode((long)number)
            : null;

    private static string Describe(ArgumentDeclaration? argument, JsonNode given) => argument switch
    {
        null => "text, a number, true, false or a list of these",
        { IsList: true } when given is JsonArray { Count: 0 } => "a list with at least one element",
        { IsList: true } => $"a list in which each element is {DescribeOne(argument)}",
        _ => DescribeOne(argument),
    };

    private static string DescribeOne(ArgumentDeclaration argument) => argument switch
    {
        { IsChoiceFlag: true } => ArgumentJson.Expected(ArgumentType.Bool),
        { Type: ArgumentType.Choices } => $"one of {string.Join(", ", argument.Choices)}",
        { Type: ArgumentType.Pgid } => "a PG ID as text, such as \"2.1f\"",
        { Type: ArgumentType.Uuid } => "a UUID",
        { Type: ArgumentType.Name } => "a name such as mon.a",
        { Type: ArgumentType.IPAddr or ArgumentType.EntityAddr } => "an IP address",
        { Range: { } range } => $"{ArgumentJson.Expected(argument.Type)}, {range.Describe()}",
        { GoodCharacters: { } allowed } => $"text with only the characters {allowed.Pattern}",
        _ => ArgumentJson.Expected(argument.Type),
    };
}
