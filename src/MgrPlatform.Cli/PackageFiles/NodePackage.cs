using System.Text.Json;
using MgrPlatform.Linux;

namespace MgrPlatform.Cli.PackageFiles;

/// <summary>A directory that Node.js treats as a package, with or without a <c>package.json</c>.</summary>
/// <param name="folder">A path without symbolic links, because Node.js resolves dependencies from there.</param>
internal sealed class NodePackage(string folder)
{
    public const string Modules = "node_modules";

    /// <summary>The SDK's package name. It is never packed, because the runner provides it.</summary>
    public const string Sdk = "mgrp";

    private static readonly (string File, string Tool)[] LockFiles =
        [("pnpm-lock.yaml", "pnpm"), ("yarn.lock", "yarn"), ("package-lock.json", "npm")];

    private readonly JsonElement _manifest = ReadJson(Path.Combine(folder, "package.json"));

    public string Folder => folder;

    public bool HasBuildScript => Member(Member(_manifest, "scripts"), "build").ValueKind == JsonValueKind.String;

    /// <summary>The tool that manages this package, by the lock file here or at the root of its workspace.</summary>
    public string Installer
    {
        get
        {
            for (var parent = folder; parent is not null; parent = Path.GetDirectoryName(parent))
            {
                foreach (var (file, tool) in LockFiles)
                {
                    if (File.Exists(Path.Combine(parent, file)))
                    {
                        return tool;
                    }
                }
            }

            return "npm";
        }
    }

    /// <returns>An empty object if the file does not exist.</returns>
    /// <exception cref="CommandLineException">It is not JSON.</exception>
    public static JsonElement ReadJson(string file)
    {
        try
        {
            using var document = JsonDocument.Parse(File.Exists(file) ? File.ReadAllText(file) : "{}");
            return document.RootElement.Clone();
        }
        catch (JsonException error)
        {
            throw new CommandLineException($"cannot read {file}: {error.Message}", ExitCode.Failure);
        }
    }

    /// <returns>An undefined element if there is no such member.</returns>
    public static JsonElement Member(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var member) ? member : default;

    /// <summary>The names in these sections of package.json, sorted, so that the same tree gives the same package.</summary>
    public IEnumerable<string> Names(params string[] sections) => sections
        .SelectMany(section => Member(_manifest, section) switch
        {
            { ValueKind: JsonValueKind.Object } versions => versions.EnumerateObject().Select(static member => member.Name),
            { ValueKind: JsonValueKind.Array } names => names.EnumerateArray().Select(static name => name.ToString()),
            _ => [],
        })
        .Where(static name => name != Sdk && !name.Split('/').Any(static part => part is "" or ['.', ..]))
        .Distinct()
        .Order(StringComparer.Ordinal);

    /// <summary>The real directory that an import of this name reaches; null if it is not installed.</summary>
    public string? Resolve(string name)
    {
        for (var parent = folder; parent is not null; parent = Path.GetDirectoryName(parent))
        {
            var candidate = Path.Combine(parent, Modules, name);
            if (Directory.Exists(candidate))
            {
                return Posix.RealPath(candidate);
            }
        }

        return null;
    }
}
