using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Reads a manifest's <c>requires</c> object.</summary>
/// <param name="problems">Receives everything that is wrong, each with the field's name.</param>
internal sealed partial class RequirementsReader(List<string> problems)
{
    private const int MaxModules = 64;

    public PluginRequirements Read(JsonElement json)
    {
        var requirements = PluginRequirements.None;
        if (json.ValueKind != JsonValueKind.Object)
        {
            problems.Add("requires: must be an object, such as {\"mgrp\": \">=0.3\"}");
            return requirements;
        }

        foreach (var field in json.EnumerateObject())
        {
            switch (field.Name)
            {
                case "mgrp":
                    requirements = requirements with { Mgrp = Range(field, example: ">=0.3") };
                    break;
                case "ceph":
                    requirements = requirements with { Ceph = Range(field, example: ">=18, <21") };
                    break;
                case "modules":
                    requirements = requirements with { Modules = Modules(field.Value) };
                    break;
                default:
                    problems.Add($"requires.{field.Name}: unknown field; valid fields are mgrp, ceph, modules");
                    break;
            }
        }

        return requirements;
    }

    private static string TextOf(JsonElement json) => json.ValueKind == JsonValueKind.String ? json.GetString()! : "";

    [GeneratedRegex(@"^(?<name>(?>[a-z][a-z0-9_]{0,62}))(?<range>[ <>!=].*)?\z")]
    private static partial Regex ModuleEntry();

    private VersionRange? Range(JsonProperty field, string example)
    {
        var range = VersionRange.Parse(TextOf(field.Value));
        if (range is null)
        {
            problems.Add($"requires.{field.Name}: must be a string with a range of version numbers, such as \"{example}\"");
        }

        return range;
    }

    private ImmutableArray<(string Name, VersionRange? Versions)> Modules(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Array || json.GetArrayLength() > MaxModules)
        {
            problems.Add($"requires.modules: must be a list of up to {MaxModules} modules, such as [\"prometheus\", \"hello >=1.2\"]");
            return [];
        }

        List<(string Name, VersionRange? Versions)> modules = [];
        foreach (var (index, entry) in json.EnumerateArray().Index())
        {
            var match = ModuleEntry().Match(TextOf(entry));
            var range = match.Groups["range"];
            var versions = VersionRange.Parse(range.Value);
            if (!match.Success || (range.Success && versions is null))
            {
                problems.Add($"requires.modules[{index}]: must be a module's name with an optional range, such as \"hello >=1.2\"");
                continue;
            }

            modules.Add((match.Groups["name"].Value, versions));
        }

        return [.. modules];
    }
}
