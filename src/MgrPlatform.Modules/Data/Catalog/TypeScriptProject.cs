using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Script;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// Distinguishes TypeScript plugins whose sources the runner loads from those that a build script compiles. Only <c>mgrp module dev</c> and
/// <c>mgrp module pack</c> run that script. A manager never does.
/// </summary>
public static class TypeScriptProject
{
    private const int MaxJsonSize = 1 << 20;

    /// <summary>In the runner's order.</summary>
    private static readonly string[] DefaultEntries = ["index.js", "index.mjs", "index.cjs", "index.ts", "index.mts"];

    /// <summary>Whether package.json has a <c>build</c> script, and the entry file is not TypeScript.</summary>
    public static bool IsCompiled(string folder)
    {
        var package = ReadObject(Path.Combine(folder, "package.json"));
        if (package?["scripts"] is not JsonObject scripts || !scripts.ContainsKey("build"))
        {
            return false;
        }

        var entry = ReadObject(Path.Combine(folder, PluginManifest.FileName))?["entry"]?.ToString()
            ?? Exported(package["exports"])
            ?? package["main"]?.ToString()
            ?? DefaultEntries.FirstOrDefault(name => File.Exists(Path.Combine(folder, name)));
        return entry is null || !ModuleResolver.IsTypeScript(entry);
    }

    /// <summary>A number that changes when an input of the build is added, removed or saved.</summary>
    public static ulong StampOfSources(string folder) => FolderStamp.Sum(folder).Sources;

    /// <summary>Declaration files are left out, because a build may write them.</summary>
    internal static bool IsSource(string name) => name == "tsconfig.json"
        || (Path.GetExtension(name) is ".ts" or ".mts" or ".cts" or ".tsx" && !name.Contains(".d.", StringComparison.Ordinal));

    private static string? Exported(JsonNode? exports) => exports is JsonObject choices
        ? Exported(choices["."] ?? choices["node"] ?? choices["import"] ?? choices["require"] ?? choices["default"])
        : exports?.ToString();

    /// <returns>Null if the file is missing or invalid. The manifest reader and the runner report that.</returns>
    private static JsonObject? ReadObject(string file)
    {
        try
        {
            var options = new JsonDocumentOptions
            {
                AllowDuplicateProperties = false, AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip,
            };
            return new FileInfo(file) is { Exists: true, Length: > 0 and <= MaxJsonSize }
                ? JsonNode.Parse(File.ReadAllText(file), documentOptions: options) as JsonObject
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
