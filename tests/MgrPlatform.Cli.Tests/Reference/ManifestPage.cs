using System.Text.Json.Nodes;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Reference;

internal static class ManifestPage
{
    private const string Schema = "plugin-sdk/protocol/manifest.schema.json";

    public static string Render()
    {
        var page = new MarkdownPage("Manifest reference", Schema);
        page.Block($"""
            A plugin's manifest is the file `plugin.json` in its directory. It must have a `name`, and either a
            `language` or a `command`. Unknown fields are refused. Editors can validate a manifest with
            [the schema](../../{Schema}).
            """);
        var schema = JsonNode.Parse(File.ReadAllText(RepositoryFolder.File(Schema)))!.AsObject();
        page.Table(["Field", "Values", "Default", "Description"], Rows(schema, ""));
        return page.ToString();
    }

    private static IEnumerable<string[]> Rows(JsonObject parent, string prefix)
    {
        foreach (var (name, node) in parent["properties"]?.AsObject() ?? [])
        {
            if (name == "$schema")
            {
                continue;
            }

            var field = node!.AsObject();
            var path = prefix + name;
            var description = (string?)field["description"] ?? throw new InvalidOperationException($"{Schema}: {path} has no description");
            var defaultValue = field["default"] is { } value ? MarkdownPage.Code(value.ToString()) : "none";
            yield return [MarkdownPage.Code(path), Values(field), defaultValue, MarkdownPage.Text(description)];
            foreach (var row in field["items"] is JsonObject item ? Rows(item, $"{path}[].") : Rows(field, $"{path}."))
            {
                yield return row;
            }
        }
    }

    private static string Values(JsonObject field)
    {
        if (field["enum"] is JsonArray choices)
        {
            return string.Join(", ", choices.Select(static choice => MarkdownPage.Code(choice!.ToString())));
        }

        if (field["oneOf"] is JsonArray alternatives)
        {
            return string.Join(", ", alternatives.Select(static alternative => Values(alternative!.AsObject())));
        }

        if ((string?)field["$ref"] == "#/$defs/ports")
        {
            return "list of ports, or `*`";
        }

        if (field["type"] is JsonArray types)
        {
            return $"{types[0]}, or `{((string?)types[1] == "boolean" ? "false" : "*")}`";
        }

        return (string?)field["type"] switch
        {
            "array" when field["items"]?["properties"] is not null => "list of objects",
            null or "array" => "list of strings",
            var type when field["minimum"] is { } minimum => $"{type}, {minimum} to {field["maximum"]}",
            var type when field["exclusiveMinimum"] is { } minimum => $"{type}, above {minimum} up to {field["maximum"]}",
            var type when field["pattern"] is { } pattern => $"{type} matching `{pattern}`",
            var type when field["maxLength"] is { } length => $"{type}, up to {length} characters",
            var type => type,
        };
    }
}
