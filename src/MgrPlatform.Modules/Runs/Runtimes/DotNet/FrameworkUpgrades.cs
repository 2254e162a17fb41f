using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>
/// The assemblies of a built plugin that are newer than their copies in the shared framework. As in an application, they must replace
/// those copies in the whole process, or the SDK and the module would have two different <c>ILogger</c> types. Only a module in its
/// own load context needs this. For a module that is the entry assembly of its process, .NET already prefers the newer copy.
/// </summary>
internal sealed class FrameworkUpgrades
{
    private const int MaxDepsBytes = 8 << 20;
    private const int MaxNamed = 5;

    private static readonly Lazy<Dictionary<string, Version>> Framework = new(ReadFramework);

    private readonly SortedDictionary<string, Version> _assemblies = new(StringComparer.Ordinal);

    /// <summary>The packages that the project references, and that contain or depend on one of the assemblies.</summary>
    private readonly List<string> _causes = [];

    private FrameworkUpgrades()
    {
    }

    internal bool IsEmpty => _assemblies.Count == 0;

    /// <summary>Equal for two builds that can run in the same process.</summary>
    internal string Identity => string.Join(' ', _assemblies);

    /// <summary>Why the isolation of a built plugin does not allow its packages; null if it does.</summary>
    internal static string? FindConflict(Plugin plugin, string assembly)
    {
        if (plugin.Manifest is not ({ IsShared: true } or { IsInHost: true }) || Of(assembly) is not { IsEmpty: false } upgrades)
        {
            return null;
        }

        var packages = upgrades._causes.Count > 0 ? upgrades._causes : [.. upgrades._assemblies.Keys];
        var (example, version) = upgrades._assemblies.First();
        return $"\"isolation\": \"{(plugin.IsInHost ? "host" : "shared")}\" does not allow {string.Join(", ", packages.Take(MaxNamed))}, "
            + $"because {example} {version.ToString(2)} is newer than the framework's copy. Use version "
            + $"{Framework.Value[example].ToString(2)}.x of Microsoft's packages, or remove \"isolation\" from {PluginManifest.FileName}";
    }

    /// <summary>Reads the assembly's <c>.deps.json</c>.</summary>
    internal static FrameworkUpgrades Of(string assembly)
    {
        var upgrades = new FrameworkUpgrades();
        try
        {
            if (Posix.RealPath(Path.ChangeExtension(assembly, ".deps.json")) is { } file && Posix.TryStat(file) is { IsFile: true }
                && new FileInfo(file).Length is > 0 and <= MaxDepsBytes)
            {
                var deps = JsonNode.Parse(File.ReadAllText(file));
                var target = (string?)deps?["runtimeTarget"]?["name"] ?? "";
                upgrades.Add(deps?["targets"]?[target]?.AsObject() ?? [], assembly);
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            // The runner reads the same file, and reports what is wrong with it.
        }

        return upgrades;
    }

    /// <summary>A <c>.deps.json</c> that makes a runner start with these assemblies.</summary>
    /// <param name="folder">The directory that has them.</param>
    internal LaunchFile ToLaunchFile(string runnerDirectory, string folder) => AdditionalDeps.Of(runnerDirectory, folder, _assemblies);

    /// <summary>The list is made during the build, because a NativeAOT manager has no framework to look at.</summary>
    private static Dictionary<string, Version> ReadFramework()
    {
        using var reader = new StreamReader(typeof(FrameworkUpgrades).Assembly.GetManifestResourceStream("framework-assemblies.txt")!);
        Dictionary<string, Version> versions = [];
        while (reader.ReadLine()?.Split(' ') is [var name, var version])
        {
            versions[name] = Version.Parse(version);
        }

        return versions;
    }

    private void Add(JsonObject libraries, string assembly)
    {
        HashSet<string> affected = [];
        List<(string User, string Used)> references = [];
        string? project = null;
        foreach (var (library, content) in libraries)
        {
            references.AddRange(from used in content?["dependencies"]?.AsObject() ?? [] select (library, $"{used.Key}/{used.Value}"));
            foreach (var (asset, properties) in content?["runtime"]?.AsObject() ?? [])
            {
                var name = Path.GetFileNameWithoutExtension(asset);
                if (asset == Path.GetFileName(assembly))
                {
                    project = library;
                }
                else if (Version.TryParse((string?)properties?["assemblyVersion"], out var version)
                    && Framework.Value.TryGetValue(name, out var included) && version > included
                    && File.Exists(Path.Join(Path.GetDirectoryName(assembly), $"{name}.dll")))
                {
                    _assemblies[name] = version;
                    affected.Add(library);
                }
            }
        }

        var users = references.ToLookup(static reference => reference.Used, static reference => reference.User);
        Queue<string> pending = new(affected);
        while (pending.TryDequeue(out var library))
        {
            foreach (var user in users[library])
            {
                if (user == project)
                {
                    _causes.Add(library.Replace('/', ' '));
                }
                else if (affected.Add(user))
                {
                    pending.Enqueue(user);
                }
            }
        }
    }
}
