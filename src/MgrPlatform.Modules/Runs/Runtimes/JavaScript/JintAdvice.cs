using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Script;

namespace MgrPlatform.Modules.Runs.Runtimes.JavaScript;

/// <summary>Predicts a JavaScript plugin's problems on Jint, from its source and from a short trial run.</summary>
public static partial class JintAdvice
{
    private const int MaxWarnings = 10;

    /// <param name="computes">Whether the module used CPU while no call was in progress.</param>
    public static IEnumerable<string> For(Plugin plugin, bool computes)
    {
        if (plugin.Manifest is not { Language: PluginLanguage.JavaScript, Engine: not ScriptEngine.Node, Interpreter: null } manifest)
        {
            return [];
        }

        var addons = FolderFiles.Loadable(plugin.Folder).Where(static file => Path.GetExtension(file.Name) == ".node")
            .Select(static file => $"{file.Name} is a native addon, which Jint cannot load");
        var uses =
            from entry in FolderFiles.Sources(plugin.Folder)
            where entry is { IsDirectory: false, RealPath: not null }
            let file = new FileInfo(entry.Path)
            let path = Path.GetRelativePath(plugin.Folder, file.FullName)
            where file is { Extension: ".js" or ".mjs" or ".cjs" or ".ts" or ".mts", Length: > 0 } && !TestPath().IsMatch(path)
            from line in File.ReadLines(file.FullName).Index()
            where !line.Item.StartsWith("import type ", StringComparison.Ordinal)
            from name in FindMissing(line.Item)
            select $"{path}:{line.Index + 1} needs {name}, which Jint lacks";
        var when = manifest.Engine == ScriptEngine.Jint ? "its manifest selects Jint" : "a manager without Node.js runs it on Jint";
        return uses.Concat(addons).Take(MaxWarnings)
            .Concat(computes ? ["it uses a lot of CPU, and Jint is about a hundred times slower than Node.js"] : [])
            .Select(warning => $"{warning}; {when}. \"engine\": \"node\" prevents that");
    }

    private static IEnumerable<string> FindMissing(string line) => Import().Matches(line).Select(static use => use.Groups["name"].Value)
        .Where(static name => name is "child_process" or "node:child_process" || ModuleResolver.NeedsNode(name))
        .Concat(MissingApi().Matches(line).Select(static use => use.Groups["name"].Value));

    [GeneratedRegex(@"(^|/)tests?/|\.test\.|\.d\.m?ts$")]
    private static partial Regex TestPath();

    [GeneratedRegex("""\b(?:from|import|require)\s*\(?['"](?<name>[^'"]+)['"]""")]
    private static partial Regex Import();

    /// <summary>Servers, mounted applications, and the streams and files that a route could use. No import reveals these.</summary>
    [GeneratedRegex(
        """
        \b(?<name>createServer|createReadStream|createWriteStream|openAsBlob|Readable\.from|ReadableStream\.from)\(
        | \b(?<name>mounts)\s*[:=]\s*\{\s*(?:['"]/|$)
        | \bnew\s+(?<name>Readable|PassThrough|Transform|ReadableStream|TransformStream|Blob)\(
        | \b(?<name>(?:fs|promises)\.open|request\.stream\.(?:pipe|on|once|read|toArray))\(
        | \b(?<name>open|pipeline)\b (?=[\w\s,]*\}\s*(?:from|=\s*require\()\s*['"](?:node:)?(?:fs|stream)(?:/promises)?['"])
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex MissingApi();
}
