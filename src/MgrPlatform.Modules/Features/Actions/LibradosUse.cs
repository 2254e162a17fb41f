using System.Text.RegularExpressions;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>
/// Finds out whether a module without a manifest uses librados, from its source. This only makes the refusal of observe mode early and
/// clear: a module that is missed here is refused its connection when it asks for one.
/// </summary>
internal static partial class LibradosUse
{
    private const int MaxFileSize = 4 << 20;

    /// <returns>The path of the first file that uses librados, relative to the folder, or null.</returns>
    public static string? Find(string folder)
    {
        try
        {
            return FolderFiles.Sources(folder)
                .Select(file => Path.GetRelativePath(folder, file.Path))
                .Where(static path => path.EndsWith(".py", StringComparison.Ordinal) && !path.Split('/').Contains("tests"))
                .Order(StringComparer.Ordinal)
                .FirstOrDefault(path => Mentions(Path.Combine(folder, path)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool Mentions(string path) =>
        Posix.TryStat(path) is { IsFile: true } && new FileInfo(path).Length <= MaxFileSize && Use().IsMatch(File.ReadAllText(path));

    // 'db' is MgrModule's SQLite database, which is stored in RADOS.
    [GeneratedRegex(@"\b(self|mgr|module)\.(rados\b|db\.execute)|^[ \t]*(import|from)[ \t]+(rados|rbd|cephfs)\b", RegexOptions.Multiline)]
    private static partial Regex Use();
}
