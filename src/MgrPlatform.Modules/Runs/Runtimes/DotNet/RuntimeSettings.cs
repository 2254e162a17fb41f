using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.PluginSdk.Runner;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>The settings in a module's <c>.runtimeconfig.json</c>, which the .NET SDK writes from its project.</summary>
internal sealed class RuntimeSettings
{
    private const int MaxBytes = 1 << 20;
    private const string Extension = ".runtimeconfig.json";
    private const string Invariant = "System.Globalization.Invariant";
    private const string PredefinedCulturesOnly = "System.Globalization.PredefinedCulturesOnly";
    private const string HeapLimit = "System.GC.HeapHardLimit";

    /// <summary>Every project gets these, so they show no wish of its author.</summary>
    private static readonly string[] Automatic =
    [
        Invariant,
        PredefinedCulturesOnly,
        "System.Reflection.Metadata.MetadataUpdater.IsSupported",
        "System.Runtime.Serialization.EnableUnsafeBinaryFormatterSerialization",
    ];

    private static readonly JsonDocumentOptions AsEdited = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private readonly Dictionary<string, JsonNode?> _properties = [];
    private readonly string? _problem;

    public RuntimeSettings(string assembly)
    {
        var path = Path.ChangeExtension(assembly, Extension);
        if (Posix.RealPath(path) is not { } file)
        {
            return;
        }

        if (Posix.TryStat(file) is not { IsFile: true } || new FileInfo(file).Length is 0 or > MaxBytes)
        {
            _problem = $"{Path.GetFileName(path)} is empty or larger than {MaxBytes >> 20} MiB";
            return;
        }

        try
        {
            _properties = PropertiesOf(JsonNode.Parse(File.ReadAllText(file), documentOptions: AsEdited))?.ToDictionary() ?? [];
            Identity = string.Join(' ', _properties);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            _properties = [];
            _problem = $"{Path.GetFileName(path)} is invalid: {error.Message}";
        }
    }

    /// <summary>Equal for two builds that can run in the same process.</summary>
    public string Identity { get; } = "";

    public bool HasHeapLimit => _properties.Keys.Any(static name => name.StartsWith(HeapLimit, StringComparison.Ordinal));

    private bool NeedsIcu => "false".Equals(_properties.GetValueOrDefault(Invariant)?.ToString(), StringComparison.OrdinalIgnoreCase);

    /// <summary>A module is the application unless its process is meant for others too.</summary>
    public static bool ApplyTo(Plugin plugin) => plugin.Manifest is { IsShared: false, IsInHost: false };

    /// <summary>Names the settings of a module for which <see cref="ApplyTo"/> is false.</summary>
    /// <exception cref="RunnerStartException">The module would compute wrong values without ICU.</exception>
    public void ReportIgnored(RunnerStart start)
    {
        string[] chosen = [.. NeedsIcu ? ["InvariantGlobalization=false"] : Array.Empty<string>(), .. _properties.Keys.Except(Automatic)];
        if (chosen.Length == 0)
        {
            return;
        }

        var names = ModuleText.OneLine(string.Join(", ", chosen));
        var conflict = $"these runtime settings need a separate process: {names}. Remove \"isolation\" from {PluginManifest.FileName}";
        if (NeedsIcu)
        {
            throw new RunnerStartException(conflict, isPermanent: true);
        }

        start.Warnings.Add(conflict);
    }

    /// <summary>Starts a program with these settings. Its own settings are the defaults.</summary>
    /// <param name="program">The path of the program's assembly.</param>
    /// <param name="heapLimit">In bytes; null for none.</param>
    /// <exception cref="RunnerStartException">The module's file is invalid.</exception>
    public LaunchPlan Apply(LaunchPlan plan, string program, long? heapLimit)
    {
        if (_problem is not null)
        {
            throw new RunnerStartException($"{ModuleText.OneLine(_problem)}; build the module again", isPermanent: true);
        }

        var config = JsonNode.Parse(File.ReadAllText(Path.ChangeExtension(program, Extension)))!;
        var merged = PropertiesOf(config)!;

        // Without this setting, a culture that has no data throws. With it, "1,5" in German would be 15.
        merged.Remove(PredefinedCulturesOnly);
        if (heapLimit is not null && !HasHeapLimit)
        {
            merged[HeapLimit] = heapLimit;
        }

        foreach (var (name, value) in _properties)
        {
            merged[name] = value?.DeepClone();
        }

        merged[PluginCode.ApplicationSwitch] = true;
        var file = new LaunchFile(Variable: null, "module" + Extension, config.ToJsonString());
        return plan.WithDotNetOption("--runtimeconfig", file.Name) with { Files = plan.Files.Add(file) };
    }

    private static JsonObject? PropertiesOf(JsonNode? config) => config?["runtimeOptions"]?["configProperties"]?.AsObject();
}
