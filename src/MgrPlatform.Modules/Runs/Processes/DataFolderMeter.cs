using System.IO.Enumeration;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>Measures directories of a module in the background, when the module may have written to them. For one caller.</summary>
/// <param name="total">Decides how much of the files counts, given the time of the measurement.</param>
internal sealed class DataFolderMeter(string[] folders, Func<IEnumerable<(string Path, long Bytes)>, TimeSpan, long> total)
{
    /// <summary>Empty files use up inodes, and take time to count.</summary>
    private const long MinEntrySize = 4096;

    /// <summary>A directory with many files is measured less often.</summary>
    private static readonly TimeSpan PausePerEntry = TimeSpan.FromMicroseconds(200);

    /// <summary>With less CPU time than this, a module has written a few MiB at most.</summary>
    private static readonly TimeSpan WritingCpuTime = TimeSpan.FromMilliseconds(1);

    /// <summary>For changes that take no CPU time of the module: <c>fallocate</c>, or an operator's cleanup.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private Task<Size>? _walk;
    private Size _size;
    private TimeSpan? _walkedAt;
    private TimeSpan? _cpuAtWalk;

    /// <returns>The size, if a measurement has completed since the last call.</returns>
    public long? Poll(ProcessUsage? usage, TimeSpan now)
    {
        if (_walk is { IsCompleted: false })
        {
            return null;
        }

        var hasCompleted = _walk is not null;
        _size = _walk?.GetAwaiter().GetResult() ?? _size;
        _walk = null;
        var elapsed = now - _walkedAt ?? TimeSpan.MaxValue;
        if (elapsed >= PausePerEntry * _size.Entries && (elapsed >= IdleInterval || usage?.CpuTime - _cpuAtWalk >= WritingCpuTime))
        {
            (_cpuAtWalk, _walkedAt) = (usage?.CpuTime, now);
            var deleted = (usage?.DeletedFiles ?? []).Where(file => Array.Exists(folders, own => Posix.IsWithin(file.Path, own)));
            _walk = Task.Run(() => Measure(deleted, now));
        }

        return hasCompleted ? _size.Bytes : null;
    }

    private Size Measure(IEnumerable<UnnamedFile> deleted, TimeSpan now)
    {
        var entries = 0L;
        var files = Walk(() => entries++).Concat(deleted.Select(static file => (file.Path, file.Bytes)));
        var bytes = total(files, now);
        return new Size(bytes, entries);
    }

    /// <summary>Does not follow links.</summary>
    private IEnumerable<(string Path, long Bytes)> Walk(Action onEntry)
    {
        var directories = new Stack<string>(folders);
        while (directories.TryPop(out var directory))
        {
            foreach (var path in List(directory))
            {
                var stat = Posix.TryStat(path);
                if (stat is { IsDirectory: true })
                {
                    directories.Push(path);
                }

                onEntry();
                yield return (path, Math.Max(MinEntrySize, stat?.AllocatedBytes ?? 0));
            }
        }
    }

    private static List<string> List(string directory)
    {
        try
        {
            var options = new EnumerationOptions { AttributesToSkip = 0 };
            return [.. new FileSystemEnumerable<string>(directory, static (ref entry) => entry.ToFullPath(), options)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return []; // The module has removed it meanwhile.
        }
    }

    private readonly record struct Size(long Bytes, long Entries);
}
