using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>
/// A runner's process with all that it started, including background processes that have lost their parent. A process joins by its
/// parent, its session or the mark in its environment, and stays a member until it exits. Safe from any thread.
/// </summary>
internal sealed class ProcessFamily : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, ProcessMeter> _members = [];
    private readonly string? _mark;
    private ProcessCensus? _searched;
    private bool _wasActive = true;
    private TimeSpan _cpuOfOrphans;
    private ProcessUsage? _usage;

    /// <param name="mark">The value of <see cref="ChildFamily.Mark"/> in its environment, if it has one.</param>
    public ProcessFamily(int root, string? mark)
    {
        (Root, _mark) = (root, mark);
        if (ProcessTable.Stat(root) is { } stat)
        {
            _members[root] = new ProcessMeter(root, stat.Started);
        }
    }

    public int Root { get; }

    /// <summary>The root, and then the other members as of the last measurement.</summary>
    public int[] ListMembers()
    {
        lock (_lock)
        {
            return [Root, .. _members.Keys.Where(id => id != Root)];
        }
    }

    /// <summary>Adds the processes that were started since the last measurement.</summary>
    public void Refresh()
    {
        lock (_lock)
        {
            FindNewMembers(isExact: true);
        }
    }

    /// <summary>As of the last measurement.</summary>
    public bool Contains(int processId, long started)
    {
        lock (_lock)
        {
            return _members.GetValueOrDefault(processId)?.Started == started;
        }
    }

    /// <returns>Null when all its processes are gone.</returns>
    public ProcessUsage? Measure()
    {
        lock (_lock)
        {
            var isActive = false;
            foreach (var member in _members.Values)
            {
                isActive |= member.Read();
            }

            // Once more after the last activity, because the list of processes may be a moment old.
            if (isActive || _wasActive)
            {
                FindNewMembers(isExact: false);
            }

            _wasActive = isActive;
            RemoveGone();
            return _usage = _members.Count == 0 ? null : Sum();
        }
    }

    /// <summary>Kills the members that are known, among them those that neither their session nor a mark gives away any more.</summary>
    public void Kill()
    {
        lock (_lock)
        {
            foreach (var (id, _) in _members.Where(static member => ProcessTable.Stat(member.Key)?.Started == member.Value.Started))
            {
                Posix.Signal(id, Posix.SignalKill);
            }
        }
    }

    /// <summary>Deletes the members' alarms, each of which counts against the user's limit of pending signals.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var member in _members.Values)
            {
                member.Dispose();
            }

            _members.Clear();
        }
    }

    private void FindNewMembers(bool isExact)
    {
        var census = ProcessCensus.Take(isExact);
        if (census == _searched || _members.Count == 0)
        {
            return;
        }

        _searched = census;
        int before;
        do
        {
            before = _members.Count;
            foreach (var process in census.Entries.Where(process => !_members.ContainsKey(process.Id) && Belongs(process)))
            {
                var meter = new ProcessMeter(process.Id, process.Started);
                meter.Read();
                _members[process.Id] = meter;
            }
        }
        while (_members.Count > before); // A child may be listed before its parent.
    }

    private bool Belongs(ProcessCensus.Entry process) =>
        (_mark is not null && process.Mark == _mark) || Precedes(process.Session, process) || Precedes(process.Parent, process);

    /// <summary>The start times rule out a member that merely reuses the id of the process's dead parent.</summary>
    private bool Precedes(int memberId, ProcessCensus.Entry process) => _members.GetValueOrDefault(memberId)?.Started <= process.Started;

    private void RemoveGone()
    {
        foreach (var (id, member) in _members)
        {
            if (member.IsGone)
            {
                // A parent that waits for a child inherits its CPU time.
                _cpuOfOrphans += _members.ContainsKey(member.Stat.Parent) ? TimeSpan.Zero : member.CpuTime;
                _members.Remove(id);
                member.Dispose();
            }
        }
    }

    private ProcessUsage Sum()
    {
        var cpu = _cpuOfOrphans;
        var resident = 0L;
        var shared = 0L;
        var processes = 0;
        var hasRunnable = false;
        var hasAlarm = true;
        HashSet<UnnamedFile> files = new(SameFile.Instance); // A child inherits its parent's descriptors.
        foreach (var member in _members.Values)
        {
            cpu += member.CpuTime;
            if (!member.Stat.HasExited)
            {
                resident += member.Stat.ResidentBytes;
                shared += member.SharedBytes;
                processes++;
                hasRunnable |= member.HasRunnable;
                hasAlarm &= member.HasAlarm;
                files.UnionWith(member.Files);
            }
        }

        var unmapped = Math.Max(0, files.Sum(static file => file.IsMemory ? file.Bytes : 0) - shared);

        // It must not go back, which to the account would mean a new run.
        var total = _usage?.CpuTime > cpu ? _usage.Value.CpuTime : cpu;
        return new ProcessUsage(total, resident + unmapped, processes, hasRunnable)
        {
            DeletedFiles = [.. files.Where(static file => !file.IsMemory)],
            HasAlarm = hasAlarm,
        };
    }

    private sealed class SameFile : IEqualityComparer<UnnamedFile>
    {
        public static SameFile Instance { get; } = new();

        public bool Equals(UnnamedFile? x, UnnamedFile? y) => (x?.Inode, x?.Path) == (y?.Inode, y?.Path);

        public int GetHashCode(UnnamedFile obj) => obj.Inode.GetHashCode();
    }
}
