using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Basics;

namespace MgrPlatform.Modules.Catalog;

/// <summary>Reads the <c>pages</c> of a manifest.</summary>
internal sealed class PagesReader(List<string> problems)
{
    private const int MaxPages = 16;
    private const int MaxSections = 16;
    private const int MaxNames = 64;
    private const int MaxTextLength = 100;
    private const int DefaultRefreshSeconds = 10;
    private const int MaxRefreshSeconds = 3600;

    private static readonly string[] PageFields = ["title", "command", "sections", "inputs", "refresh_s"];
    private static readonly string[] TableFields = ["view", "title", "command", "args", "columns"];

    private static readonly Dictionary<string, string[]> FieldsByView = new(StringComparer.Ordinal)
    {
        [PageSection.TableView] = TableFields,
        ["list"] = TableFields,
        ["tiles"] = TableFields,
        ["bars"] = TableFields,
        ["lines"] = TableFields,
        ["metric"] = ["view", "title", "metric"],
        ["jobs"] = ["view", "title"],
        [PageSection.FormView] = ["view", "title", "command", "args"],
    };

    /// <returns>Why a page does not fit the commands that the module declares, or null.</returns>
    public static string? FindMismatch(ImmutableArray<PluginPage> pages, ImmutableArray<CommandDeclaration> commands)
    {
        foreach (var page in pages)
        {
            var subject = $"the page '{page.Title}' in {PluginManifest.FileName}";
            var unusedInputs = page.Inputs.ToList();
            foreach (var section in page.Sections.Where(static section => section.Command.Length > 0))
            {
                if (commands.FirstOrDefault(command => command.Prefix == section.Command) is not { } declared)
                {
                    return $"{subject} shows the command '{section.Command}', which the module does not declare";
                }

                if (FindSectionMismatch(page, section, declared) is { } mismatch)
                {
                    return $"{subject} shows the command '{section.Command}', which {mismatch}";
                }

                unusedInputs.RemoveAll(input => ArgumentsOf(declared).Any(argument => argument.Name == input));
            }

            if (unusedInputs is [var unused, ..])
            {
                return $"{subject} has the input '{unused}', which is not an argument of any of its commands";
            }
        }

        return null;
    }

    public ImmutableArray<PluginPage> Read(JsonElement pages)
    {
        if (!IsListOf(pages, JsonValueKind.Object, MaxPages))
        {
            problems.Add($"pages: must be a list of at most {MaxPages} objects, such as [{{\"title\": \"Pools\", \"command\": \"a b\"}}]");
            return [];
        }

        return [.. pages.EnumerateArray().Select((page, index) => ReadPage(page, $"pages[{index}]."))];
    }

    private static string? FindSectionMismatch(PluginPage page, PageSection section, CommandDeclaration command)
    {
        if (section.IsPolled && command.Permission != "r")
        {
            return $"needs the permission '{command.Permission}'; except in a form, a page can show only a command with 'r'";
        }

        var arguments = ArgumentsOf(command);
        if (section.Arguments.Keys.Except(arguments.Select(static argument => argument.Name)).FirstOrDefault() is { } unknown)
        {
            return $"has no argument '{unknown}'";
        }

        var given = page.Inputs.Concat(section.Arguments.Keys).ToList();
        if (command.SecretNames.FirstOrDefault(given.Contains) is { } secret)
        {
            return $"has the secret argument '{secret}'; 'inputs' and 'args' appear in URLs, so ask for it in a form";
        }

        var missing = arguments.FirstOrDefault(argument => argument.IsRequired && !given.Contains(argument.Name));
        return section.IsPolled && missing is not null
            ? $"requires the argument '{missing.Name}'; make it optional, or add it to 'inputs' or 'args'"
            : null;
    }

    private static ImmutableArray<ArgumentDeclaration> ArgumentsOf(CommandDeclaration command) =>
        CommandSignature.TryParse(command.Signature, out var signature, out _) ? signature!.Arguments : [];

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
            Title = json.TryGetProperty("title", out _) ? Text(json, path, "title") : "",
            Command = fields.Contains("command") ? Text(json, path, "command") : "",
            Metric = fields.Contains("metric") ? Text(json, path, "metric") : "",
            Columns = Names(json, path, "columns"),
            Arguments = Arguments(json, path),
        };
    }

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
