using MgrPlatform.Cli.PackageFiles;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Packages;

/// <summary>Installs a Python plugin's dependencies with pip, for the package's <c>site-packages</c>.</summary>
/// <param name="scratch">A temporary directory that outlives the collected files.</param>
internal sealed class PythonLibraries(Plugin plugin, string python, string scratch)
{
    public const string Folder = "site-packages";

    /// <returns>The directory with the libraries; null if the plugin lists none.</returns>
    /// <exception cref="CommandLineException">pip has failed.</exception>
    public async Task<string?> InstallAsync(CancellationToken cancellationToken)
    {
        if (await FindRequirementsAsync(cancellationToken) is not { } requirements)
        {
            return null;
        }

        // Build wheels first, because a direct `pip install` would leave only a link for `-e`, and would record this machine's
        // paths.
        var wheels = Directory.CreateDirectory(Path.Combine(scratch, "wheels")).FullName;
        var target = Path.Combine(scratch, Folder);
        await PipAsync(["wheel", "-r", requirements, "-w", wheels, "--src", Path.Combine(scratch, "checkouts")], cancellationToken);
        string[] projects = [.. Directory.GetFiles(wheels, "*.whl").Select(static wheel => Path.GetFileName(wheel).Split('-')[0]).Order()];
        if (projects.Length > 0)
        {
            string[] onlyThese = ["--isolated", "--no-index", "-f", wheels, "--no-deps", "--pre"];
            await PipAsync(["install", .. onlyThese, "--no-compile", "-q", "-t", target, .. projects], cancellationToken);
        }

        return target;
    }

    /// <summary>
    /// Rejects editable installs. They point to a path on this machine, so they would load here but not on a manager.
    /// </summary>
    /// <exception cref="CommandLineException">The files contain an editable install.</exception>
    public static void RefuseEditable(FileSet files)
    {
        foreach (var (path, source) in files.Sources.Where(static file => Path.GetDirectoryName(file.Key) == Folder))
        {
            if (Path.GetExtension(path) == ".egg-link"
                || Path.GetFileName(path).StartsWith("__editable__", StringComparison.Ordinal)
                || (Path.GetExtension(path) == ".pth" && File.ReadLines(source).Any(static line => line is ['/', ..] or ['.', '.', ..])))
            {
                throw new CommandLineException(
                    $"{path} points to a library outside the package; list that library's directory in requirements.txt instead",
                    ExitCode.Failure);
            }
        }
    }

    /// <summary>requirements.txt wins, because in a project that has both it is the lock file.</summary>
    private async Task<string?> FindRequirementsAsync(CancellationToken cancellationToken)
    {
        if (File.Exists(Path.Combine(plugin.Folder, "requirements.txt")))
        {
            return "requirements.txt";
        }

        var project = Path.Combine(plugin.Folder, "pyproject.toml");
        if (!File.Exists(project)
            || !(await File.ReadAllTextAsync(project, cancellationToken)).Contains("dependencies", StringComparison.Ordinal))
        {
            return null;
        }

        var listed = Path.Combine(scratch, "requirements.txt");
        var reader = Path.Combine(SdkDirectory.Of("python"), "mgrp_requirements.py");
        await BuildTools.RunAsync(plugin, python, [reader, "pyproject.toml", listed], cancellationToken);
        return new FileInfo(listed).Length > 0 ? listed : null;
    }

    private Task PipAsync(string[] arguments, CancellationToken cancellationToken) =>
        BuildTools.RunAsync(plugin, python, ["-m", "pip", .. arguments, "--disable-pip-version-check"], cancellationToken);
}
