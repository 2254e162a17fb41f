using System.IO.Enumeration;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// The files from which source plugins are built. A build reports those outside the plugin's folder, such as referenced projects, and
/// the scanner then watches them too. Thread-safe.
/// </summary>
internal sealed class BuildInputs
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Inputs> _plugins = new(StringComparer.Ordinal);

    /// <summary>The files of the plugin's folder, and the other known inputs.</summary>
    public FileVersions ReadVersions(string folder)
    {
        lock (_lock)
        {
            return new FileVersions(FilesOf(folder));
        }
    }

    /// <summary>Replaces the known inputs after a build.</summary>
    /// <param name="wildcards">Patterns of the form <c>DIRECTORY/NAME</c> or <c>DIRECTORY/**/NAME</c>.</param>
    /// <param name="files">They need not exist.</param>
    /// <param name="before">From the start of the build.</param>
    /// <returns>The versions that the build has read.</returns>
    public FileVersions Watch(string folder, IEnumerable<string> wildcards, IEnumerable<string> files, FileVersions before)
    {
        lock (_lock)
        {
            var inputs = _plugins[folder] = _plugins.GetValueOrDefault(folder) ?? new Inputs();
            inputs.Wildcards = [.. wildcards.Distinct().Where(pattern => !Posix.IsWithin(pattern, folder))];
            inputs.Files = [.. files.Distinct()];
            inputs.Outside = before.Backdate(OutsideOf(folder, inputs));
            StartWatching(inputs);
            return before.Backdate(FilesOf(folder));
        }
    }

    /// <summary>A number that grows when an input outside the plugin's folder changes.</summary>
    public ulong ReadRevision(string folder)
    {
        lock (_lock)
        {
            if (!_plugins.TryGetValue(folder, out var inputs))
            {
                return 0;
            }

            var current = new FileVersions(OutsideOf(folder, inputs));
            if (!current.HasSameFiles(inputs.Outside) || current.ChangedSince(inputs.Outside).Any())
            {
                inputs.Revision++;
                inputs.Outside = current;
                StartWatching(inputs);
            }

            return inputs.Revision;
        }
    }

    /// <summary>Makes the next build a full one, for the inputs that are not known.</summary>
    public void RequestRebuild(string folder)
    {
        lock (_lock)
        {
            _plugins.GetValueOrDefault(folder)?.IsRebuildRequested = true;
        }
    }

    public bool TakeRebuildRequest(string folder)
    {
        lock (_lock)
        {
            var inputs = _plugins.GetValueOrDefault(folder);
            var isRequested = inputs is { IsRebuildRequested: true };
            inputs?.IsRebuildRequested = false;
            return isRequested;
        }
    }

    /// <summary>If the kernel cannot watch them, the scans of an idle host find the changes.</summary>
    private static void StartWatching(Inputs inputs)
    {
        // Not for missing files: a build looks for some in every directory above it, and /tmp or a home directory changes all the time.
        var directories = inputs.Outside.Files.Where(File.Exists).Concat(inputs.Wildcards).Select(DirectoryOf);
        FolderWatch.TryStart(DirectoryEvents.Shared, directories.Distinct());
    }

    /// <summary>The inputs that the folder's own stamp does not cover. That includes its hidden files.</summary>
    private static IEnumerable<string> OutsideOf(string folder, Inputs inputs) => inputs.Wildcards
        .SelectMany(Expand)
        .Concat(inputs.Files)
        .Where(file => !Posix.IsWithin(file, folder) || (Path.GetFileName(file) is ['.', ..] && DirectoryOf(file) == folder));

    private static string DirectoryOf(string pattern) => Path.GetDirectoryName(pattern.Replace("/**/", "/", StringComparison.Ordinal))!;

    private static IEnumerable<string> Expand(string pattern) =>
        List(DirectoryOf(pattern), isRecursive: pattern.Contains("/**/", StringComparison.Ordinal))
            .Where(file => FileSystemName.MatchesSimpleExpression(Path.GetFileName(pattern), Path.GetFileName(file)));

    private static List<string> List(string directory, bool isRecursive = true)
    {
        try
        {
            // An IDE's builds and test runs are not inputs.
            var entries = FolderFiles.Walk(directory, entry =>
                entry is { Role: FileRole.Source, Name: not ("bin" or "TestResults") } && (isRecursive || !entry.IsDirectory));
            return [.. from entry in entries.Take(FolderFiles.Limit) where !entry.IsDirectory select entry.Path];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return []; // This counts as a change, and the build then reports what is missing.
        }
    }

    private List<string> FilesOf(string folder) => _plugins.TryGetValue(folder, out var inputs)
        ? [.. List(folder), .. inputs.Files, .. OutsideOf(folder, inputs)]
        : List(folder);

    private sealed class Inputs
    {
        public string[] Wildcards { get; set; } = [];

        public string[] Files { get; set; } = [];

        public FileVersions Outside { get; set; } = new([]);

        public ulong Revision { get; set; }

        public bool IsRebuildRequested { get; set; }
    }
}
