using System.Text;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>The state of a set of files at one moment. Immutable.</summary>
internal sealed class FileVersions
{
    private readonly Dictionary<string, Posix.FileVersion> _versions = new(StringComparer.Ordinal);
    private readonly DateTimeOffset _time;

    /// <param name="now">By default the real time, which files have.</param>
    public FileVersions(IEnumerable<string> files, DateTimeOffset? now = null)
    {
        _time = now ?? TimeProvider.System.GetUtcNow();
        foreach (var file in files)
        {
            _versions[file] = Posix.VersionOf(Encoding.UTF8.GetBytes(file + '\0'));
        }
    }

    public IEnumerable<string> Files => _versions.Keys;

    public bool HasSameFiles(FileVersions other) => _versions.Count == other._versions.Count && Files.All(other._versions.ContainsKey);

    public IEnumerable<string> ChangedSince(FileVersions earlier) =>
        from file in _versions where file.Value != earlier._versions.GetValueOrDefault(file.Key) select file.Key;

    /// <summary>The files that have changed within the given time before this moment.</summary>
    public IEnumerable<(string Path, TimeSpan Age, bool IsEmpty)> ChangedWithin(TimeSpan time) =>
        from file in _versions
        let age = _time - TimeOf(file.Value)
        where age < time
        select (file.Key, age, file.Value.Size == 0);

    /// <summary>The state that other files had at this moment. One that has changed since is left out, so it looks new.</summary>
    public FileVersions Backdate(IEnumerable<string> files)
    {
        var result = new FileVersions(files);
        foreach (var (file, version) in result._versions)
        {
            var hasChanged = _versions.TryGetValue(file, out var known)
                ? known != version
                : TimeOf(version) >= _time && TimeOf(version) <= result._time;
            if (hasChanged)
            {
                result._versions.Remove(file);
            }
        }

        return result;
    }

    private static DateTimeOffset TimeOf(Posix.FileVersion version) =>
        DateTimeOffset.FromUnixTimeSeconds(version.ChangedSeconds).AddTicks(version.ChangedNanoseconds / TimeSpan.NanosecondsPerTick);
}
