using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Catalog;
using Scriban;
using Scriban.Runtime;

namespace MgrPlatform.Cli.Scaffold;

/// <summary>Writes a new plugin's folder from the templates in this assembly.</summary>
internal static partial class PluginScaffold
{
    private const UnixFileMode FolderMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    private const UnixFileMode FileMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public static ImmutableArray<string> Languages { get; } = ["python", "javascript", "typescript", "dotnet", "csharp"];

    /// <summary>The manifest's <c>language</c> for one of <see cref="Languages"/>. It also names the SDK.</summary>
    public static string RuntimeOf(string language) => language switch
    {
        "typescript" => "javascript",
        "csharp" => "dotnet",
        _ => language,
    };

    /// <summary>Creates <paramref name="folder"/>, whose last part is the plugin's name.</summary>
    /// <param name="sdk">Where this language's SDK is; the plugin gets a copy.</param>
    /// <returns>The files written, relative to the folder, sorted.</returns>
    /// <exception cref="CommandLineException">The name is no module's name, or something is there already.</exception>
    public static ImmutableArray<string> Write(string folder, string language, string sdk)
    {
        var name = Path.GetFileName(folder);
        if (!NamePattern().IsMatch(name))
        {
            throw new CommandLineException(
                $"'{name}' is not a valid module name; use up to 63 lowercase letters, digits and _, starting with a letter");
        }

        if (Path.Exists(folder))
        {
            throw new CommandLineException($"{folder} already exists; choose another name, or another location with --dir");
        }

        try
        {
            return WriteFiles(folder, name, language, sdk);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandLineException($"cannot write to {folder}: {error.Message}", ExitCode.Failure);
        }
    }

    /// <summary>
    /// Puts the SDK into <c>.sdk</c>, where editors and tests find it without a registry or a path of this machine. The runner has its own.
    /// </summary>
    public static void CopySdk(string folder, string language, string sdk)
    {
        var copy = Path.Combine(folder, ".sdk");
        if (Directory.Exists(copy))
        {
            Directory.Delete(copy, recursive: true);
        }

        if (language == "javascript")
        {
            // Below a node_modules, or 'node --test' takes files of it for tests. The link is the one that 'npm install' would make.
            copy = Path.Combine(copy, "node_modules", "mgrp");
            var link = new FileInfo(Path.Combine(folder, "node_modules", "mgrp"));
            CreateFolder(link.DirectoryName!);
            if (link.LinkTarget is not null || !Path.Exists(link.FullName))
            {
                File.Delete(link.FullName);
                link.CreateAsSymbolicLink(Path.GetRelativePath(link.DirectoryName!, copy));
            }
        }

        foreach (var source in Directory.GetFiles(sdk, "*", SearchOption.AllDirectories).Where(IsForAuthors))
        {
            var file = Path.Combine(copy, Path.GetRelativePath(sdk, source));
            CreateFolder(Path.GetDirectoryName(file)!);
            File.Copy(source, file);
            File.SetUnixFileMode(file, FileMode);
        }

        static bool IsForAuthors(string file) =>
            Path.GetExtension(file) is not (".pyc" or ".pdb") && !Path.GetFileName(file).Contains(".Runner", StringComparison.Ordinal);
    }

    private static ImmutableArray<string> WriteFiles(string folder, string name, string language, string sdk)
    {
        var className = Pascal(name);
        var context = new TemplateContext { StrictVariables = true };
        context.PushGlobal(new ScriptObject { ["name"] = name, ["class"] = className });
        var written = ImmutableArray.CreateBuilder<string>();
        foreach (var (resource, path) in Templates(language == "csharp" ? "dotnet" : language))
        {
            var relative = path.Replace("__name__", name, StringComparison.Ordinal)
                .Replace("__class__", className, StringComparison.Ordinal);
            var file = Path.Combine(folder, relative);
            CreateFolder(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, Template.Parse(Read(resource), resource).Render(context));
            File.SetUnixFileMode(file, FileMode); // The host refuses what a group may write, and the umask may allow that.
            written.Add(relative);
        }

        CopySdk(folder, RuntimeOf(language), sdk);
        return [.. written.Order(StringComparer.Ordinal)];
    }

    private static void CreateFolder(string folder)
    {
        if (!Directory.Exists(folder))
        {
            CreateFolder(Path.GetDirectoryName(folder)!);
            Directory.CreateDirectory(folder);
            File.SetUnixFileMode(folder, FolderMode);
        }
    }

    /// <summary>Resources are named <c>template/LANGUAGE/PATH</c>; those of <c>every</c> belong to each language.</summary>
    private static IEnumerable<(string Resource, string Path)> Templates(string language) =>
        from resource in typeof(PluginScaffold).Assembly.GetManifestResourceNames()
        from root in new[] { $"template/{language}/", "template/every/" }
        where resource.StartsWith(root, StringComparison.Ordinal)
        select (resource, resource[root.Length..].Replace(".sbn", "", StringComparison.Ordinal));

    private static string Read(string resource)
    {
        using var stream = typeof(PluginScaffold).Assembly.GetManifestResourceStream(resource)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    private static string Pascal(string name) => string.Concat(
        name.Split('_', StringSplitOptions.RemoveEmptyEntries)
            .Select(static part => char.ToUpper(part[0], CultureInfo.InvariantCulture) + part[1..]));

    [GeneratedRegex("^[a-z][a-z0-9_]{0,62}$")]
    private static partial Regex NamePattern();
}
