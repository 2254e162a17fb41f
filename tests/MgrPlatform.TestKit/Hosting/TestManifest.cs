using System.Text.Json;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.TestKit.Hosting;

/// <summary>Gives the modules of tests the level of a new module. Without the field, they would run the oldest level.</summary>
public static class TestManifest
{
    /// <summary>A test of a module without a level puts this comment into the manifest.</summary>
    public const string NoLevel = "/* no level */";

    private static readonly JsonDocumentOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Adds the newest level, unless the manifest names a level, has <see cref="NoLevel"/>, or is not a JSON object.</summary>
    public static string WithLevel(string manifest)
    {
        if (manifest.Contains(NoLevel, StringComparison.Ordinal) || !LacksLevel(manifest))
        {
            return manifest;
        }

        var start = manifest.IndexOf('{', StringComparison.Ordinal) + 1;
        var separator = manifest[start..].TrimStart().StartsWith('}') ? "" : ", ";
        return manifest.Insert(start, $"\"{ModuleLevel.Field}\": \"{ModuleLevel.Newest}\"{separator}");
    }

    /// <summary>The text to write to any file of a plugin.</summary>
    public static string Complete(string file, string text) => Path.GetFileName(file) == PluginManifest.FileName ? WithLevel(text) : text;

    private static bool LacksLevel(string manifest)
    {
        try
        {
            return JsonElement.Parse(manifest, Lenient) is { ValueKind: JsonValueKind.Object } root
                && !root.TryGetProperty(ModuleLevel.Field, out _)
                && !root.TryGetProperty(ModuleLevel.SchemaField, out _);
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
