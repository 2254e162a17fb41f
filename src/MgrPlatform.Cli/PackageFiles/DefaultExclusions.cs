using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.PackageFiles;

/// <summary>Decides which of the author's files stay out of a package although no pattern excludes them, and names them.</summary>
internal sealed partial class DefaultExclusions(IgnoreFile ignored)
{
    private readonly SortedSet<string> _leftOut = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _doubtful = new(StringComparer.Ordinal);

    /// <param name="path">The entry's path in the package.</param>
    public bool Excludes(string path, FolderEntry entry)
    {
        if (ignored.Requests(path, entry))
        {
            return false;
        }

        if (entry.Role >= FileRole.Generated)
        {
            if (LikeLeftover().IsMatch(entry.Name) && !ignored.Confirms(path, entry.IsDirectory))
            {
                _doubtful.Add(entry.IsDirectory ? path + "/" : path);
            }

            return false;
        }

        if (!BelongsToTool(entry))
        {
            _leftOut.Add(entry.IsDirectory ? path + "/" : path);
        }

        return true;
    }

    public IEnumerable<string> Warnings()
    {
        if (_leftOut.Count > 0)
        {
            yield return $"left out of the package: {string.Join(", ", _leftOut)}. "
                + $"List them in {IgnoreFile.Name} to confirm this, or add '!NAME' there to pack a log or a backup";
        }

        if (_doubtful.Count > 0)
        {
            yield return $"packed, but named like a log or a backup: {string.Join(", ", _doubtful)}. "
                + $"List them in {IgnoreFile.Name} to leave them out, or add '!NAME' there to confirm this";
        }
    }

    /// <summary>A module may read such a file, so they are only named.</summary>
    [GeneratedRegex(@"(\.(old|backup|bak[0-9]*|orig|log)|^logs|^backups)$", RegexOptions.IgnoreCase)]
    private static partial Regex LikeLeftover();

    /// <summary>Nearly every plugin has these, and no module reads them.</summary>
    private static bool BelongsToTool(FolderEntry entry) =>
        entry.Name is IgnoreFile.Name or ".sdk" or ".vscode" or ".idea" or ".venv" or "__pycache__" or ".pytest_cache" or ".mypy_cache"
        || entry.Name.StartsWith(".git", StringComparison.Ordinal)
        || Path.GetExtension(entry.Name) == PackageContents.Extension;
}
