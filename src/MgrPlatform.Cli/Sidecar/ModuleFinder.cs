using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Distribution;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>Finds the module that has a command. Commands are declared in code, so candidates are loaded, but not started.</summary>
internal sealed class ModuleFinder
{
    /// <summary>These are servers. A single command must not open a port or post alerts.</summary>
    private static readonly string[] Servers = ["rest", "prometheus", "webhook"];

    private readonly string _scratch;
    private readonly IReadOnlyList<string> _words;
    private readonly List<Candidate> _candidates;

    /// <param name="given">The directories and packages of <c>--module</c>.</param>
    /// <param name="scratch">Where packages are unpacked.</param>
    public ModuleFinder(IEnumerable<string> given, IReadOnlyList<string> words, string scratch)
    {
        (_scratch, _words) = (scratch, words);
        var shipped = Bundled().Concat(Indexed()).Where(static module => !Servers.Contains(module.Name));
        var likelyFirst = given.Select(Given).OrderByDescending(IsNamedAfterCommand).Concat(shipped.OrderByDescending(IsNamedAfterCommand));
        _candidates = [.. likelyFirst.DistinctBy(static module => module.Name)];
    }

    public static string BundledPath => Path.Combine(AppContext.BaseDirectory, "plugins");

    public IEnumerable<string> Folders => _candidates.Select(static module => module.Folder);

    /// <exception cref="CommandLineException">The module does not load, or no module has the command.</exception>
    public async Task<string> FindAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        List<string> lines = [];
        string? firstProblem = null;
        foreach (var module in _candidates)
        {
            if (module.Package is not null)
            {
                using var package = PackageReader.Open(module.Package);
                package.Unpack(module.Folder, cancellationToken);
            }

            var (commands, problem) = await host.DescribeAsync(module.Name, cancellationToken);
            if (problem is not null && module.IsGiven)
            {
                throw NotLoaded(module, problem);
            }

            var prefixes = commands.Select(static command => command.Prefix).ToList();
            if (prefixes.Exists(prefix => $"{string.Join(' ', _words)} ".StartsWith($"{prefix} ", StringComparison.Ordinal)))
            {
                return module.Name;
            }

            if (problem is not null && module.Name == _words[0].Replace('-', '_'))
            {
                throw NotLoaded(module, problem);
            }

            firstProblem ??= problem is null ? null : $"module {module.Name} does not load: {problem}";
            lines.Add($"  {module.Name}: {(problem is null ? string.Join(", ", prefixes) : $"does not load: {problem}")}");
        }

        // The commands of a module that does not load are unknown, so it may be the one that has this command.
        var headline = firstProblem is null
            ? "no module has this command; add one with --module, or use 'mgrp ceph' for Ceph's commands."
            : $"{firstProblem}\nNone of the modules that load has this command.";
        throw new CommandLineException($"{headline} The modules have:\n{string.Join('\n', lines)}", Errno.Invalid);
    }

    private static CommandLineException NotLoaded(Candidate module, string problem) =>
        new($"module {module.Name} does not load: {problem}", ExitCode.Failure);

    private static IEnumerable<Candidate> Bundled() =>
        (Directory.Exists(BundledPath) ? Directory.GetDirectories(BundledPath) : []).Order(StringComparer.Ordinal).Select(InFolder);

    private static Candidate InFolder(string folder) => new(Path.GetFileName(folder), folder, null);

    private Candidate InPackage(string name, string file) => new(name, Path.Combine(_scratch, name), file);

    private bool IsNamedAfterCommand(Candidate module) => module.Name.StartsWith(_words[0].Split('-')[0], StringComparison.Ordinal);

    private Candidate Given(string path)
    {
        if (File.Exists(Path.Combine(path, PluginManifest.FileName)) || File.Exists(Path.Combine(path, "module.py")))
        {
            return InFolder(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))) with { IsGiven = true };
        }

        using var package = File.Exists(path)
            ? PackageReader.Open(path)
            : throw new CommandLineException($"--module {path} is neither a package nor a directory with a {PluginManifest.FileName}");
        return InPackage(package.Contents.Name, path) with { IsGiven = true };
    }

    private IEnumerable<Candidate> Indexed()
    {
        var file = new PackageOptions().BundledIndex;
        if (!File.Exists(file))
        {
            return [];
        }

        var index = PackageIndex.Parse(File.ReadAllBytes(file));
        return index.Modules.Select(entry => index.Find(entry.Name, version: null)!)
            .Select(newest => InPackage(newest.Name, Path.Combine(Path.GetDirectoryName(file)!, newest.File)));
    }

    private sealed record Candidate(string Name, string Folder, string? Package, bool IsGiven = false);
}
