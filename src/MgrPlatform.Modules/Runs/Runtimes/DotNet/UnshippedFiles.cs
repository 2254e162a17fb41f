using System.Security;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>Finds the data files in a C# plugin's directory that its package would lack.</summary>
internal static partial class UnshippedFiles
{
    private const int MaxNamed = 5;
    private const int MaxKeyFileSize = 64 << 10;

    /// <returns>A warning that tells how to ship them, or null.</returns>
    public static string? Describe(ProjectBuild build, RecordedProject[] projects, IgnoreFile ignored)
    {
        HashSet<string> unused = [.. projects.Where(project => project.Directory == build.Folder).SelectMany(static own => own.DataFiles)];
        unused.ExceptWith(projects.SelectMany(static project => project.OtherInputs));

        string PathOf(FolderEntry entry) => Path.GetRelativePath(build.Folder, entry.Path);
        bool MayBeData(FolderEntry entry) => entry.Role == FileRole.Source
            && !ignored.Excludes(PathOf(entry), entry.IsDirectory)
            && !ForDevelopers().IsMatch(PathOf(entry));
        var missing = FolderFiles.Walk(build.Folder, MayBeData)
            .Take(FolderFiles.Limit)
            .Where(entry => unused.Contains(entry.Path) && !IsPrivateKey(entry.Path))
            .Select(PathOf)
            .Where(path => !File.Exists(Path.Combine(build.Output, path)))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (missing.Count == 0)
        {
            return null;
        }

        var rest = missing.Count > MaxNamed ? $" and {missing.Count - MaxNamed} more" : "";
        var pattern = missing[0].Split('/') is [var directory, _, ..] ? $"{directory}/**" : missing[0];
        return ModuleText.OneLine($"the package will lack {string.Join(", ", missing.Take(MaxNamed))}{rest}.")
            + $" To ship a file, add <None Update=\"{SecurityElement.Escape(ModuleText.OneLine(pattern))}\" "
            + $"CopyToOutputDirectory=\"PreserveNewest\" /> to an ItemGroup in {Path.GetFileName(build.Project)}. "
            + $"If the module does not need it, list it in {IgnoreFile.Name}";
    }

    /// <summary>Such a file is usually the key that signs the package, and must never be shipped.</summary>
    private static bool IsPrivateKey(string path)
    {
        try
        {
            return new FileInfo(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path).Length is > 0 and <= MaxKeyFileSize
                && File.ReadAllBytes(path).AsSpan().IndexOf("PRIVATE KEY-----"u8) >= 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    [GeneratedRegex(
        """
        ^( bin | docs? | tests? | TestResults | Properties | plugin\.json | packages\.lock\.json | Makefile | Dockerfile
           | (README|LICEN[SC]E|COPYING|NOTICE)[^/]* | [^/]*\.md )$
        | \.( cs | csproj | props | targets | slnx? | snk | user )$
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex ForDevelopers();
}
