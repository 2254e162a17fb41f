using Microsoft.Build.Construction;
using Microsoft.Build.Evaluation;
using Microsoft.Build.Globbing;

namespace MgrPlatform.BuildTasks;

/// <summary>Finds the inputs of an evaluated project.</summary>
internal sealed class ProjectInputs
{
    /// <summary>The <c>dotnet</c> command and NuGet look for these in the project's directory and in those above it.</summary>
    private static readonly string[] ToolSettings = ["global.json", "nuget.config", "NuGet.config", "NuGet.Config", "Directory.Build.rsp"];

    /// <summary>The properties that name the installed tools and packages, and the directories that a build writes.</summary>
    private static readonly string[] ManagedDirectories =
        ["NetCoreRoot", "NuGetPackageRoot", "MSBuildProjectExtensionsPath", "BaseIntermediateOutputPath", "BaseOutputPath", "OutputPath"];

    /// <summary>Property functions whose result can change while no project file does.</summary>
    private static readonly string[] VolatileFunctions = ["[System.IO.File]", "[System.IO.Directory]", "[System.DateTime", "[System.Guid]"];

    private readonly Project _project;
    private readonly string[] _managed;

    /// <summary>The project files that the author can edit.</summary>
    private readonly HashSet<ProjectRootElement> _own;

    public ProjectInputs(Project project)
    {
        _project = project;
        _managed =
        [
            .. ManagedDirectories.Select(project.GetPropertyValue)
                .Append(Path.GetDirectoryName(project.GetPropertyValue("CustomAfterMicrosoftCSharpTargets")) ?? "")
                .Select(directory => FullPath(directory).TrimEnd('/') + '/')
                .Where(directory => !project.FullPath.StartsWith(directory, StringComparison.Ordinal)),
        ];
        _own = [project.Xml, .. project.Imports.Select(static import => import.ImportedProject).Where(file => IsOwn(file.FullPath))];
    }

    /// <param name="probed">The paths that the evaluation has looked for.</param>
    public IEnumerable<string> Describe(IEnumerable<string> probed)
    {
        var unknown = FindUnknownInputs().ToList();
        return
        [
            .. Lines("input", [.. _own.Select(static file => file.FullPath), .. FindToolSettings()]),
            .. Lines("input", _project.GetItems("EmbeddedResource").SelectMany(FindNamingSource)),

            // A target of the author may write these files. If they were watched, each build would start the next.
            .. Lines(unknown.Count == 0 ? "input" : "state", [.. probed, .. FindItemFiles(), .. FindLinkedResources()]),
            .. Lines("state", Ancestors().Select(static directory => Path.Combine(directory, ".git/logs/HEAD"))),
            .. Lines("data", _project.Items.Where(IsData).Select(static item => item.EvaluatedInclude)),
            .. Lines("wildcard", FindWildcards().Select(Simplify)),
            .. unknown.Select(static reason => $"unknown={reason}"),
        ];
    }

    private static bool IsData(ProjectItem item) => item.ItemType is "None" or "Content";

    private static bool HasWildcard(string pattern) => pattern.AsSpan().ContainsAny('*', '?');

    /// <summary>A .resx file gets its resource name from the first class in this file, which the compiler alone would miss.</summary>
    private static string[] FindNamingSource(ProjectItem resource)
    {
        var path = resource.GetMetadataValue("FullPath");
        if (resource.GetMetadataValue("DependentUpon") is { Length: > 0 } named)
        {
            return [Path.Combine(Path.GetDirectoryName(path)!, named)];
        }

        var withoutCulture = Path.ChangeExtension(path, null);
        return [Path.ChangeExtension(path, ".cs"), Path.ChangeExtension(withoutCulture, ".cs")];
    }

    private IEnumerable<string> Lines(string key, IEnumerable<string> paths) =>
        from path in paths.Select(FullPath) where IsOwn(path) && !Directory.Exists(path) select $"{key}={path}";

    private string FullPath(string path) => Path.GetFullPath(path.Replace('\\', '/'), _project.DirectoryPath);

    private bool IsOwn(string path) => !_managed.Any(directory => $"{path}/".StartsWith(directory, StringComparison.Ordinal));

    private IEnumerable<string> Ancestors()
    {
        for (var directory = _project.DirectoryPath; directory is not null; directory = Path.GetDirectoryName(directory))
        {
            yield return directory;
        }
    }

    private IEnumerable<string> FindToolSettings() =>
        from directory in Ancestors() from name in ToolSettings select Path.Combine(directory, name);

    /// <summary>A package's build step gets its files as items of its own type, such as <c>Protobuf</c>.</summary>
    private IEnumerable<string> FindItemFiles() =>
        from item in _project.Items
        where item.ItemType != "Compile" && !IsData(item) && _own.Contains(item.Xml.ContainingProject)
        where File.Exists(FullPath(item.EvaluatedInclude))
        select item.EvaluatedInclude;

    private IEnumerable<string> FindLinkedResources() =>
        _project.GetItems("EmbeddedResource").SelectMany(static resource => ResxLinks.Find(resource.GetMetadataValue("FullPath")));

    private IEnumerable<string> FindWildcards()
    {
        // The SDK makes every other file a None item, including logs. Such a file matters only if an Update gives it a purpose.
        var included = _project.GetAllGlobs()
            .Where(glob => glob.ItemElement.ItemType != "None" || _own.Contains(glob.ItemElement.ContainingProject))
            .SelectMany(static glob => glob.IncludeGlobs);
        var updated =
            from file in _own
            from item in file.Items
            let update = item.Update.Replace("$(MSBuildThisFileDirectory)", file.DirectoryPath + '/', StringComparison.OrdinalIgnoreCase)
            from pattern in _project.ExpandString(update).Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            where item.ItemType == "None" && FullPath(pattern).StartsWith(_project.DirectoryPath + '/', StringComparison.Ordinal)
            select pattern;
        return included.Concat(updated);
    }

    /// <returns><c>DIRECTORY/NAME</c> or <c>DIRECTORY/**/NAME</c>, which matches at least the same files.</returns>
    private string Simplify(string pattern)
    {
        var glob = MSBuildGlob.Parse(_project.DirectoryPath, pattern.Replace('\\', '/'));
        var name = glob.FilenamePart == "*.*" ? "*" : glob.FilenamePart;
        return Path.Join(glob.FixedDirectoryPart, glob.WildcardDirectoryPart.Length > 0 ? "**" : "", name);
    }

    private IEnumerable<string> FindUnknownInputs()
    {
        foreach (var file in _own)
        {
            var name = Path.GetFileName(file.FullPath);
            if (file.Targets.FirstOrDefault(static target => target.Name is not ("CheckMgrpSdk" or "CheckMgrpFramework")) is { } custom)
            {
                yield return $"{name} has the target {custom.Name}";
            }

            if (VolatileFunctions.Any(function => file.RawXml.Contains(function, StringComparison.OrdinalIgnoreCase)))
            {
                yield return $"{name} calls a function that reads a file or the time";
            }

            if (file.Imports.Any(static import => HasWildcard(import.Project)))
            {
                yield return $"{name} imports a wildcard";
            }
        }

        if (_project.GetPropertyValue("PreBuildEvent").Length > 0 || _project.GetPropertyValue("PostBuildEvent").Length > 0)
        {
            yield return $"{Path.GetFileName(_project.FullPath)} has a build event";
        }

        var references = _project.GetItems("ProjectReference").Select(static item => item.EvaluatedInclude);
        foreach (var reference in references.Where(static path => Path.GetExtension(path) != ".csproj"))
        {
            yield return $"{reference} is not a C# project";
        }
    }
}
