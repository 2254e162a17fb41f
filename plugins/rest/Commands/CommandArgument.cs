using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rest.Commands;

/// <summary>One argument of a command as Ceph describes it.</summary>
internal sealed record CommandArgument(string Name, string Type, bool IsRequired, bool IsList, IReadOnlyList<string> Choices, string Range)
{
    /// <summary>The module has declared it secret.</summary>
    public bool IsSecret { get; init; }

    /// <summary>If false, a command line must give it as <c>--name=value</c>.</summary>
    public bool IsPositional { get; private init; } = true;

    /// <summary>Empty if the module has declared none.</summary>
    public string Description { get; private init; } = "";

    /// <summary>A value as it is typed, with spaces between the values of a list; empty if the module has declared none.</summary>
    public string Example { get; private init; } = "";

    public static CommandArgument Read(JsonElement description)
    {
        var n = description.TryGetProperty("n", out var count) ? count.ToString() : "1";
        return new CommandArgument(
            description.GetProperty("name").GetString() ?? "",
            description.TryGetProperty("type", out var type) ? type.GetString() ?? "CephString" : "CephString",
            !description.TryGetProperty("req", out var required) || required.ToString() is not ("false" or "False"),
            n != "1",
            description.TryGetProperty("strings", out var strings) ? strings.GetString()!.Split('|') : [],
            description.TryGetProperty("range", out var range) ? range.GetString() ?? "" : "")
        {
            IsPositional = !description.TryGetProperty("positional", out var positional) || $"{positional}" is not ("false" or "False"),
        };
    }

    /// <summary>Adds the description and example from the description of its command.</summary>
    public CommandArgument WithHelpFrom(JsonElement command) =>
        command.TryGetProperty("arg_help", out var arguments) && arguments.TryGetProperty(Name, out var help)
            ? this with { Description = $"{help.GetProperty("desc")}", Example = $"{help.GetProperty("example")}" }
            : this;

    /// <summary>Its entry in the list of commands.</summary>
    public JsonObject ToJson()
    {
        var json = Describe(new JsonObject { ["name"] = Name, ["type"] = Type, ["required"] = IsRequired, ["schema"] = Schema() });
        if (Example.Length > 0)
        {
            json["example"] = Example;
        }

        if (!IsPositional)
        {
            json["positional"] = false;
        }

        return json;
    }

    /// <summary>Its OpenAPI query parameter.</summary>
    public JsonObject QueryParameter() =>
        Describe(new JsonObject { ["name"] = Name, ["in"] = "query", ["required"] = IsRequired, ["schema"] = Schema() });

    /// <summary>Its JSON schema.</summary>
    public JsonObject Schema()
    {
        var item = new JsonObject
        {
            ["type"] = Type switch { "CephInt" => "integer", "CephFloat" => "number", "CephBool" => "boolean", _ => "string" },
        };
        if (IsSecret)
        {
            item["format"] = "password";
        }

        if (Choices.Count > 0)
        {
            item["enum"] = new JsonArray([.. Choices.Select(static choice => (JsonNode)choice)]);
        }

        var bounds = Range.Split('|');
        if (bounds[0].Length > 0 && double.TryParse(bounds[0], CultureInfo.InvariantCulture, out var minimum))
        {
            item["minimum"] = minimum;
        }

        if (bounds.Length > 1 && double.TryParse(bounds[1], CultureInfo.InvariantCulture, out var maximum))
        {
            item["maximum"] = maximum;
        }

        var schema = Describe(IsList ? new JsonObject { ["type"] = "array", ["items"] = item } : item);
        if (Example.Length > 0)
        {
            var values = Example.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(TypedExample);
            schema["examples"] = new JsonArray(IsList ? new JsonArray([.. values]) : TypedExample(Example));
        }

        return schema;
    }

    private JsonObject Describe(JsonObject json)
    {
        if (Description.Length > 0)
        {
            json["description"] = Description;
        }

        return json;
    }

    private JsonNode TypedExample(string text) => Type switch
    {
        "CephInt" or "CephFloat" when decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) => number,
        "CephBool" when bool.TryParse(text, out var flag) => flag,
        _ => text,
    };
}
