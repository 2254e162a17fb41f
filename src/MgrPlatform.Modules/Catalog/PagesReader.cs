using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Basics;

namespace MgrPlatform.Modules.Catalog;

/// <summary>Reads the <c>pages</c> of a manifest.</summary>
internal sealed class PagesReader(List<string> problems)
{
    private const int MaxPages = 16;
    private const int MaxTextLength = 100;
    private const int DefaultRefreshSeconds = 10;
    private const int MaxRefreshSeconds = 3600;

    private static readonly string[] Fields = ["title", "command", "refresh_s"];

    /// <summary>The console sends a page's command without asking and without arguments, so it must only read.</summary>
    /// <returns>Why a page does not fit the commands that the module declares, or null.</returns>
    public static string? FindMismatch(ImmutableArray<PluginPage> pages, ImmutableArray<CommandDeclaration> commands)
    {
        foreach (var page in pages)
        {
            var subject = $"the page '{page.Title}' in {PluginManifest.FileName} shows the command '{page.Command}'";
            if (commands.FirstOrDefault(command => command.Prefix == page.Command) is not { } declared)
            {
                return $"{subject}, which the module does not declare";
            }

            if (declared.Permission != "r")
            {
                return $"{subject}, which needs the permission '{declared.Permission}'; a page can show only a command with 'r'";
            }

            if (CommandSignature.TryParse(declared.Signature, out var signature, out _)
                && signature!.Arguments.FirstOrDefault(static argument => argument.IsRequired) is { } required)
            {
                return $"{subject}, which requires the argument '{required.Name}'; make it optional";
            }
        }

        return null;
    }

    public ImmutableArray<PluginPage> Read(JsonElement pages)
    {
        if (pages.ValueKind != JsonValueKind.Array || pages.GetArrayLength() > MaxPages
            || pages.EnumerateArray().Any(static page => page.ValueKind != JsonValueKind.Object))
        {
            problems.Add($"pages: must be a list of at most {MaxPages} objects, such as [{{\"title\": \"Pools\", \"command\": \"a b\"}}]");
            return [];
        }

        return [.. pages.EnumerateArray().Select((page, index) => ReadPage(page, $"pages[{index}]."))];
    }

    private PluginPage ReadPage(JsonElement page, string path)
    {
        foreach (var field in page.EnumerateObject().Where(static field => !Fields.Contains(field.Name)))
        {
            problems.Add($"{path}{field.Name}: unknown field; valid fields are {string.Join(", ", Fields)}");
        }

        return new PluginPage(Text(page, path, "title"), Text(page, path, "command"), RefreshSeconds(page, path));
    }

    private string Text(JsonElement page, string path, string name)
    {
        if (page.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            && value.GetString()!.Trim() is { Length: > 0 and <= MaxTextLength } text)
        {
            return ModuleText.OneLine(text);
        }

        problems.Add($"{path}{name}: must be a string of 1 to {MaxTextLength} characters");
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
