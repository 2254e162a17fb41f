using System.Text.Json.Nodes;

namespace MgrPlatform.Script;

/// <summary>Finds the file that an import or a require names, by Node's rules.</summary>
public static class ModuleResolver
{
    /// <summary>The prefix of the built-in modules, which are the files in <c>node/</c>.</summary>
    internal const string BuiltIn = "node:";

    private static readonly string[] Present =
    [
        "buffer", "child_process", "console", "crypto", "events", "fs", "fs/promises", "http", "https", "net", "os", "path", "perf_hooks",
        "process", "stream", "timers", "timers/promises", "url", "util",
    ];

    private static readonly string[] Absent =
    [
        "assert", "async_hooks", "cluster", "dgram", "dns", "http2", "inspector", "module", "querystring", "readline", "string_decoder",
        "tls", "tty", "v8", "vm", "worker_threads", "zlib",
    ];

    private static readonly string[] Endings = ["", ".js", ".json", ".node", "/index.js"];

    /// <summary>Whether it is one of Node's own modules that Jint does not have, or an addon.</summary>
    public static bool NeedsNode(string name) => name.StartsWith(BuiltIn, StringComparison.Ordinal)
        ? !Present.Contains(name[BuiltIn.Length..])
        : Absent.Contains(name.Split('/')[0]) || name.EndsWith(".node", StringComparison.Ordinal);

    /// <param name="condition"><c>import</c> or <c>require</c>.</param>
    /// <returns>A path, or <see cref="BuiltIn"/> and a name; null when there is none.</returns>
    internal static string? Find(string name, string from, string condition, string sdk)
    {
        var bare = name.StartsWith(BuiltIn, StringComparison.Ordinal) ? name[BuiltIn.Length..] : name;
        if (Present.Contains(bare))
        {
            return BuiltIn + bare.Replace('/', '.');
        }

        if (from.StartsWith(BuiltIn, StringComparison.Ordinal) || IsReplacedSdkFile(name, from, sdk))
        {
            return BuiltIn + Path.GetFileNameWithoutExtension(name);
        }

        var file = name switch
        {
            "mgrp" => Path.Combine(sdk, "index.js"),
            ['.', ..] when IsTypeScript(from) && FindSource(Path.Combine(Path.GetDirectoryName(from)!, name)) is { } source => source,
            ['.' or '/', ..] => FindFile(Path.Combine(Path.GetDirectoryName(from)!, name)),
            ['#', ..] => ScopeOf(from) is { } scope ? Map(scope, Read(scope)?["imports"], name, condition) : null,
            _ when name.StartsWith("file://", StringComparison.Ordinal) => FindFile(Uri.UnescapeDataString(name["file://".Length..])),
            _ => FindPackage(name, from, condition),
        };
        return file is null ? null : Path.GetFullPath(file);
    }

    /// <summary>These files of the SDK need V8 or its speed, so a built-in file of the same name replaces them.</summary>
    private static bool IsReplacedSdkFile(string name, string from, string sdk) =>
        name is "./watchdog.js" or "./garbage.js" or "./flow.js" or "./freeze.js"
            && Path.GetDirectoryName(from) == Path.Combine(sdk, "lib");

    internal static bool IsEsModule(string file) => Path.GetExtension(file) switch
    {
        ".mjs" or ".ts" or ".mts" => true,
        ".js" => ScopeOf(file) is { } scope && Read(scope)?["type"]?.ToString() == "module",
        _ => false,
    };

    /// <summary>Whether the SDK removes the types from this file before it runs.</summary>
    public static bool IsTypeScript(string file) => Path.GetExtension(file) is ".ts" or ".mts";

    /// <summary>As in the SDK's <c>sourcesOf</c>: in a TypeScript file, <c>./a.js</c> and <c>./a</c> stand for <c>./a.ts</c>.</summary>
    private static string? FindSource(string path)
    {
        string[] sources = Path.GetExtension(path) is ".js" or ".mjs" ? [path[..^2] + "ts"] : [path + ".ts", path + "/index.ts"];
        return sources.FirstOrDefault(File.Exists);
    }

    private static string? FindPackage(string name, string from, string condition)
    {
        var package = string.Join('/', name.Split('/').Take(name.StartsWith('@') ? 2 : 1));
        var folder = Above(from).Select(above => Path.Combine(above, "node_modules", package)).FirstOrDefault(Directory.Exists);
        folder = folder is null ? null : Directory.ResolveLinkTarget(folder, returnFinalTarget: true)?.FullName ?? folder;
        return folder is null ? null
            : Read(folder)?["exports"] is { } exports ? Map(folder, exports, '.' + name[package.Length..], condition)
            : FindFile(folder + name[package.Length..]);
    }

    /// <summary>Resolves a name through <c>exports</c> or <c>imports</c> of a package.json.</summary>
    private static string? Map(string folder, JsonNode? table, string name, string condition)
    {
        IEnumerable<KeyValuePair<string, JsonNode?>> rows =
            table is JsonObject paths && paths.Any(static row => row.Key is ['.' or '#', ..]) ? paths : [new(".", table)];
        foreach (var (pattern, target) in rows.OrderByDescending(row => row.Key == name ? int.MaxValue : row.Key.Length))
        {
            var star = pattern == name ? ""
                : pattern.Split('*') is [var head, var tail] && name.Length >= pattern.Length
                    && name.StartsWith(head, StringComparison.Ordinal) && name.EndsWith(tail, StringComparison.Ordinal)
                    ? name[head.Length..^tail.Length]
                    : null;
            if (star is not null)
            {
                return Choose(target) is { } to ? FindFile(Path.Combine(folder, to.Replace("*", star, StringComparison.Ordinal))) : null;
            }
        }

        return null;

        string? Choose(JsonNode? target) => target switch
        {
            JsonObject choices => choices.Where(choice => choice.Key is "node" or "default" || choice.Key == condition)
                .Select(choice => Choose(choice.Value)).OfType<string>().FirstOrDefault(),
            JsonArray choices => choices.Select(Choose).OfType<string>().FirstOrDefault(),
            _ => target?.ToString(),
        };
    }

    private static string? FindFile(string path) =>
        (Read(path)?["main"] is { } main ? [Path.Combine(path, main.ToString()), path] : new[] { path })
        .SelectMany(static start => Endings.Select(ending => start + ending)).FirstOrDefault(File.Exists);

    private static string? ScopeOf(string file) => Above(file).FirstOrDefault(static folder => File.Exists(ManifestOf(folder)));

    private static JsonObject? Read(string folder) =>
        File.Exists(ManifestOf(folder)) ? JsonNode.Parse(File.ReadAllText(ManifestOf(folder))) as JsonObject : null;

    private static string ManifestOf(string folder) => Path.Combine(folder, "package.json");

    private static IEnumerable<string> Above(string file)
    {
        for (var folder = Path.GetDirectoryName(file); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            yield return folder;
        }
    }
}
