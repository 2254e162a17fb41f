using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Reads the <c>pages</c> of a manifest.</summary>
internal sealed class PagesReader(List<string> problems)
{
    private const int MaxPages = 16;
    private const int MaxSections = 16;
    private const int MaxThresholds = 16;
    private const int MaxActions = 4;
    private const int MaxNames = 64;
    private const int MaxTextLength = 100;
    private const int DefaultRefreshSeconds = 10;
    private const int MaxRefreshSeconds = 3600;

    private static readonly string[] PageFields = ["title", "command", "sections", "inputs", "arguments", "refresh_s"];
    private static readonly string[] ArgumentFields = ["example", "choices", "choices_command"];
    private static readonly string[] ThresholdFields = ["columns", "level", "from"];
    private static readonly string[] ActionFields = ["title", "command", "input"];
    private static readonly string[] TableFields = ["view", "title", "command", "args", "columns"];

    private static readonly string[] ClusterLists = ["pools", "hosts", "classes"];
    private static readonly string[] Levels = ["warning", "critical"];
    private static readonly string[] Ratios = ["nearfull", "full"];
    private static readonly string[] Outputs = ["text", "structured"];

    private static readonly Dictionary<string, string[]> FieldsByView = new(StringComparer.Ordinal)
    {
        [PageSection.TableView] = [.. TableFields, "thresholds", "actions"],
        ["list"] = [.. TableFields, "actions"],
        ["tiles"] = [.. TableFields, "thresholds"],
        ["bars"] = [.. TableFields, "thresholds"],
        ["lines"] = TableFields,
        ["metric"] = ["view", "title", "metric"],
        ["jobs"] = ["view", "title", "jobs"],
        [PageSection.FormView] = ["view", "title", "command", "args", "fields", "input_label", "output"],
    };

    public ImmutableArray<PluginPage> Read(JsonElement pages)
    {
        if (!IsListOf(pages, JsonValueKind.Object, MaxPages))
        {
            problems.Add($"pages: must be a list of at most {MaxPages} objects, such as [{{\"title\": \"Pools\", \"command\": \"a b\"}}]");
            return [];
        }

        return [.. pages.EnumerateArray().Select((page, index) => ReadPage(page, $"pages[{index}]."))];
    }

    private static bool IsListOf(JsonElement list, JsonValueKind kind, int maxLength) =>
        list.ValueKind == JsonValueKind.Array && list.GetArrayLength() <= maxLength
        && list.EnumerateArray().All(item => item.ValueKind == kind);

    private PluginPage ReadPage(JsonElement json, string path)
    {
        RefuseUnknownFields(json, path, PageFields);
        var hasSections = json.TryGetProperty("sections", out var sections);
        if (hasSections && json.TryGetProperty("command", out _))
        {
            problems.Add($"{path}command: cannot be combined with 'sections'; move it into a section");
        }

        var page = new PluginPage(Text(json, path, "title"), hasSections ? "" : Text(json, path, "command"), RefreshSeconds(json, path))
        {
            Inputs = Names(json, path, "inputs"),
            Arguments = ReadPageArguments(json, path),
        };
        return hasSections ? page with { Sections = ReadSections(sections, $"{path}sections") } : page;
    }

    private ImmutableArray<PageSection> ReadSections(JsonElement sections, string path)
    {
        if (!IsListOf(sections, JsonValueKind.Object, MaxSections) || sections.GetArrayLength() == 0)
        {
            problems.Add($"{path}: must be a list of 1 to {MaxSections} objects, such as [{{\"view\": \"bars\", \"command\": \"a b\"}}]");
            return [];
        }

        return [.. sections.EnumerateArray().Select((section, index) => ReadSection(section, $"{path}[{index}]."))];
    }

    private PageSection ReadSection(JsonElement json, string path)
    {
        var view = json.TryGetProperty("view", out var named) ? named.ToString() : PageSection.TableView;
        if (!FieldsByView.TryGetValue(view, out var fields))
        {
            problems.Add($"{path}view: must be one of {string.Join(", ", FieldsByView.Keys)}");
            return new PageSection(PageSection.TableView);
        }

        RefuseUnknownFields(json, path, fields);
        return new PageSection(view)
        {
            Title = OptionalText(json, path, "title"),
            Command = fields.Contains("command") ? Text(json, path, "command") : "",
            Metric = fields.Contains("metric") ? Text(json, path, "metric") : "",
            Fields = Names(json, path, "fields"),
            InputLabel = OptionalText(json, path, "input_label"),
            Output = json.TryGetProperty("output", out _) ? OneOf(json, path, "output", Outputs) : "",
            Columns = Names(json, path, "columns"),
            Arguments = Arguments(json, path),
            Jobs = Names(json, path, "jobs"),
            Thresholds = Objects(json, path, "thresholds", MaxThresholds, ReadThreshold),
            Actions = Objects(json, path, "actions", MaxActions, ReadAction),
        };
    }

    private ImmutableArray<PageArgument> ReadPageArguments(JsonElement page, string path)
    {
        if (!page.TryGetProperty("arguments", out var json))
        {
            return [];
        }

        if (json.ValueKind != JsonValueKind.Object || json.GetPropertyCount() > MaxNames
            || json.EnumerateObject().Any(static member => member.Value.ValueKind != JsonValueKind.Object))
        {
            problems.Add($"{path}arguments: must be an object of at most {MaxNames} objects, such as {{\"n\": {{\"example\": \"3\"}}}}");
            return [];
        }

        var members = json.EnumerateObject().DistinctBy(static member => member.Name);
        return [.. members.Select(member => ReadPageArgument(member.Name, member.Value, $"{path}arguments.{member.Name}."))];
    }

    private PageArgument ReadPageArgument(string name, JsonElement json, string path)
    {
        RefuseUnknownFields(json, path, ArgumentFields);
        var choices = json.TryGetProperty("choices", out _) ? OneOf(json, path, "choices", ClusterLists) : "";
        var command = OptionalText(json, path, "choices_command");
        if (choices.Length > 0 && command.Length > 0)
        {
            problems.Add($"{path}choices_command: cannot be combined with 'choices'");
        }

        return new PageArgument(name, OptionalText(json, path, "example"), choices, command);
    }

    private PageThreshold ReadThreshold(JsonElement json, string path)
    {
        RefuseUnknownFields(json, path, ThresholdFields);
        if (!json.TryGetProperty("columns", out var columns) || (columns.ValueKind == JsonValueKind.Array && columns.GetArrayLength() == 0))
        {
            problems.Add($"{path}columns: must name at least one column");
        }

        var threshold = new PageThreshold(Names(json, path, "columns"), OneOf(json, path, "level", Levels), Value: null, Ratio: "");
        var from = json.TryGetProperty("from", out var given) ? given : default;
        if (from.ValueKind == JsonValueKind.Number && from.TryGetDouble(out var value) && double.IsFinite(value))
        {
            return threshold with { Value = value };
        }

        if (from.ValueKind == JsonValueKind.String && Ratios.Contains(from.ToString()))
        {
            return threshold with { Ratio = from.ToString() };
        }

        problems.Add($"{path}from: must be a number, or one of {string.Join(", ", Ratios)}{ManifestNumber.Advice(from)}");
        return threshold;
    }

    private RowAction ReadAction(JsonElement json, string path)
    {
        RefuseUnknownFields(json, path, ActionFields);
        if (json.TryGetProperty("command", out _) == json.TryGetProperty("input", out _))
        {
            problems.Add($"{path}command: an action must have either 'command' or 'input'");
        }

        return new RowAction(Text(json, path, "title"), OptionalText(json, path, "command"), OptionalText(json, path, "input"));
    }

    private ImmutableArray<T> Objects<T>(JsonElement json, string path, string name, int maxLength, Func<JsonElement, string, T> read)
    {
        if (!json.TryGetProperty(name, out var list))
        {
            return [];
        }

        if (IsListOf(list, JsonValueKind.Object, maxLength))
        {
            return [.. list.EnumerateArray().Select((item, index) => read(item, $"{path}{name}[{index}]."))];
        }

        problems.Add($"{path}{name}: must be a list of at most {maxLength} objects");
        return [];
    }

    private string OneOf(JsonElement json, string path, string name, string[] allowed)
    {
        if (json.TryGetProperty(name, out var value) && allowed.Contains(value.ToString()))
        {
            return value.ToString();
        }

        problems.Add($"{path}{name}: must be one of {string.Join(", ", allowed)}");
        return "";
    }

    private string OptionalText(JsonElement json, string path, string name) =>
        json.TryGetProperty(name, out var value) ? Text(value, path + name) : "";

    private void RefuseUnknownFields(JsonElement json, string path, string[] fields)
    {
        foreach (var field in json.EnumerateObject().Where(field => !fields.Contains(field.Name)))
        {
            problems.Add($"{path}{field.Name}: unknown field; valid fields are {string.Join(", ", fields)}");
        }
    }

    private ImmutableSortedDictionary<string, string> Arguments(JsonElement section, string path)
    {
        var arguments = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
        if (!section.TryGetProperty("args", out var json))
        {
            return arguments;
        }

        if (json.ValueKind != JsonValueKind.Object || json.GetPropertyCount() > MaxNames)
        {
            problems.Add($"{path}args: must be an object with at most {MaxNames} members, such as {{\"count\": 10}}");
            return arguments;
        }

        foreach (var member in json.EnumerateObject())
        {
            var isLiteral = member.Value.ValueKind is JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False;
            var value = isLiteral ? member.Value.GetRawText() : Text(member.Value, $"{path}args.{member.Name}");
            arguments = arguments.SetItem(member.Name, value);
        }

        return arguments;
    }

    private ImmutableArray<string> Names(JsonElement json, string path, string name)
    {
        if (!json.TryGetProperty(name, out var names))
        {
            return [];
        }

        if (IsListOf(names, JsonValueKind.String, MaxNames))
        {
            return [.. names.EnumerateArray().Select((item, index) => Text(item, $"{path}{name}[{index}]")).Distinct()];
        }

        problems.Add($"{path}{name}: must be a list of at most {MaxNames} strings");
        return [];
    }

    private string Text(JsonElement json, string path, string name) =>
        Text(json.TryGetProperty(name, out var value) ? value : default, path + name);

    private string Text(JsonElement value, string path)
    {
        if (value.ValueKind == JsonValueKind.String && value.GetString()!.Trim() is { Length: > 0 and <= MaxTextLength } text)
        {
            return ModuleText.OneLine(text);
        }

        problems.Add($"{path}: must be a string of 1 to {MaxTextLength} characters");
        return "";
    }

    private int RefreshSeconds(JsonElement page, string path)
    {
        if (!page.TryGetProperty("refresh_s", out var value))
        {
            return DefaultRefreshSeconds;
        }

        if (ManifestNumber.FindWhole(value, 1, MaxRefreshSeconds) is { } seconds)
        {
            return seconds;
        }

        problems.Add($"{path}refresh_s: must be a whole number from 1 to {MaxRefreshSeconds}{ManifestNumber.Advice(value)}");
        return DefaultRefreshSeconds;
    }
}
