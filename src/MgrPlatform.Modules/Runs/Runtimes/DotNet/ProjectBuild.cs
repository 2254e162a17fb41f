using System.Diagnostics;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>
/// How MSBuild is run for a plugin's project, and which of its results are the module. The host and <c>mgrp module pack</c> both use
/// it, so that a package has the files that were tested.
/// </summary>
/// <param name="Workspace">A directory for this build alone.</param>
public sealed partial record ProjectBuild(string Project, string Workspace)
{
    public string Configuration { get; init; } = "Release";

    public string Output => Path.Combine(Workspace, "output");

    internal string Folder => Path.GetDirectoryName(Project)!;

    private string Records => Path.Combine(Workspace, "records");

    /// <returns>Null if the plugin has no project.</returns>
    public static string? FindProject(Plugin plugin)
    {
        var projects = Directory.GetFiles(plugin.Folder, "*.csproj");
        return projects.FirstOrDefault(path => Path.GetFileNameWithoutExtension(path) == plugin.Name) ?? projects.FirstOrDefault();
    }

    /// <summary>Empties the workspace, because MSBuild leaves the outputs of deleted files behind.</summary>
    /// <param name="sdk">The directory of the .NET module SDK.</param>
    /// <returns>The command to run.</returns>
    public ProcessStartInfo Prepare(string dotnet, string sdk)
    {
        if (Directory.Exists(Workspace))
        {
            Directory.Delete(Workspace, recursive: true);
        }

        Directory.CreateDirectory(Records);

        // Files in the plugin's bin directory would count as a change, and reload the module again.
        string[] arguments =
            ["publish", Project, "--nologo", "-v", "m", "-o", Output, "-c", Configuration, $"-p:OutputPath={Escape(Workspace)}/bin/"];
        return new ProcessStartInfo(dotnet, arguments)
        {
            WorkingDirectory = Folder,
            Environment =
            {
                ["MGRP_SDK"] = sdk,
                ["MgrpRecords"] = Records,
                ["CustomAfterMicrosoftCSharpTargets"] = Path.Combine(sdk, "build", "RecordBuild.targets"),
            },
        };
    }

    /// <param name="path">Relative to <see cref="Output"/>.</param>
    public static bool LeavesOut(IgnoreFile ignored, string path, bool isDirectory) =>
        ignored.Excludes(path, isDirectory) || ignored.ExcludesAsForeign(path, isDirectory);

    /// <returns>A warning about data files that the finished build has neither used nor copied; null if there are none.</returns>
    public string? FindUnshippedFiles(IgnoreFile ignored) => UnshippedFiles.Describe(this, ReadRecords(), ignored);

    /// <returns>An error if the finished build has a file that is ignored although .NET needs it; otherwise null.</returns>
    public string? FindExcludedCode(IgnoreFile ignored)
    {
        if (!Directory.Exists(Output))
        {
            return null;
        }

        var dependencies = string.Concat(Directory.GetFiles(Output, "*.deps.json").Select(File.ReadAllText));
        bool IsNeeded(string name) => name.Split('.') is [.., "deps" or "runtimeconfig", "json"]
            || (Path.GetExtension(name) == ".dll" && dependencies.Contains($"{name}\"", StringComparison.Ordinal));
        var names = new DirectoryInfo(Output).GetFiles().Select(static file => file.Name).Order(StringComparer.Ordinal);
        return names.FirstOrDefault(name => LeavesOut(ignored, name, isDirectory: false) && IsNeeded(name)) is { } excluded
            ? $"{IgnoreFile.Name} excludes {excluded}, which .NET needs to start the module; add the line !{excluded}"
            : null;
    }

    internal RecordedProject[] ReadRecords() =>
        [.. Directory.GetFiles(Records, "*.project").Select(file => new RecordedProject(file, Output))];

    private static string Escape(string value) => SpecialInProperty().Replace(value, static match => $"%{(int)match.Value[0]:X2}");

    [GeneratedRegex("""[%;,"]""")]
    private static partial Regex SpecialInProperty();
}
