using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Sharing;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Supervision;

/// <summary>Keeps the host and its modules together under the memory limit of their cgroup. Called by the watchdog.</summary>
internal sealed partial class TotalMemoryWatch(HostEnvironment env, ContainerMemory container, SharedGroup shared)
{
    /// <summary>A limit can be added to a running container or service.</summary>
    private static readonly TimeSpan NoLimitPause = TimeSpan.FromSeconds(10);

    /// <summary>A usage that hovers around the threshold must not make the health check flap.</summary>
    private static readonly TimeSpan ReportTime = TimeSpan.FromMinutes(1);

    private readonly Dictionary<object, Consumer> _consumers = [];
    private HashSet<object> _scored = [];
    private MemoryPolicy _policy = new();
    private TimeSpan _nextRead;
    private Shortage? _shortage;

    /// <summary>The details of the health check.</summary>
    public IEnumerable<string> Problems => _shortage is { } shortage ? [shortage.Text] : [];

    /// <inheritdoc cref="MemoryPolicy.IsScarce"/>
    public bool IsScarce => _policy.IsScarce;

    private string HostName => env.Options.IsSidecar ? "the sidecar" : "the manager";

    /// <summary>Adds a runner to the next <see cref="Check"/>. What it allocated while it was loading is not growth of its run.</summary>
    public void Add(IRunner runner, ProcessUsage? usage, bool isLoading, Action<string> restart)
    {
        if (!runner.IsShared && runner.ProcessId is { } id && usage is { } used)
        {
            _consumers[(runner, isLoading)] = new Consumer(id, used.ResidentBytes, isLoading ? "while loading, it" : "it", restart);
        }
    }

    /// <summary>Measures the cgroup, and restarts runners that were added since the last call if necessary.</summary>
    public void Check(TimeSpan now)
    {
        if (now >= _nextRead)
        {
            if (container.ReadTightest() is { } cgroup)
            {
                Enforce(cgroup, now);
            }
            else
            {
                _nextRead = now + NoLimitPause;
                _policy = new MemoryPolicy();
            }
        }

        _consumers.Clear();
        if (now - _shortage?.LastSeen > ReportTime)
        {
            _shortage = null;
        }
    }

    private static string Describe(CgroupMemory cgroup) => $"{cgroup.UsedBytes >> 20} of {cgroup.LimitBytes >> 20} MiB used";

    private void Enforce(CgroupMemory cgroup, TimeSpan now)
    {
        // Stopping one module in the shared process would not return its memory.
        if (shared.Running is { } process)
        {
            _consumers[process] = new Consumer(process.Launcher.Id, process.ResidentBytes, "the process", process.EndForGrowth);
        }

        // For a leak that fills the reserve between two measurements.
        foreach (var (_, consumer) in _consumers.Where(entry => !_scored.Contains(entry.Key)))
        {
            OomScore.Raise(consumer.ProcessId);
        }

        _scored = [.. _consumers.Keys];
        var sizes = _consumers.ToDictionary(static entry => entry.Key, static entry => entry.Value.Bytes);
        var sample = new MemorySample(now, cgroup, Environment.WorkingSet, sizes);
        _policy = _policy.Next(sample);
        if (_policy.Verdict is MemoryVerdict.Restart restart)
        {
            foreach (var (key, growthBytes) in restart.Processes)
            {
                var consumer = _consumers[key];
                consumer.Restart($"{consumer.Subject} grew by {growthBytes >> 20} MiB to {consumer.Bytes >> 20} MiB, "
                    + $"and {HostName}'s cgroup was running out of memory ({Describe(cgroup)})");
            }
        }
        else if (_policy.Verdict is MemoryVerdict.Report report)
        {
            Report(sample, report);
        }
    }

    /// <summary>The text keeps its first numbers, because every change of a health check is a write to the monitors' store.</summary>
    private void Report(MemorySample sample, MemoryVerdict.Report report)
    {
        if (_shortage is { } known && known.LimitBytes == sample.Cgroup.LimitBytes)
        {
            _shortage = known with { LastSeen = sample.Time };
            return;
        }

        var cause = report.IsOwnGrowth
            ? $"{HostName}'s own process grew to {sample.OwnBytes >> 20} MiB"
            : $"no module is growing ({HostName} uses {sample.OwnBytes >> 20} MiB and its modules {sample.Processes.Values.Sum() >> 20} "
                + "MiB; other processes and files in /dev/shm also count)";
        var text = $"The cgroup of {HostName} is near its memory limit ({Describe(sample.Cgroup)}): {cause}";
        _shortage = new Shortage(text, sample.Cgroup.LimitBytes, sample.Time);
        NearLimit(env.Logger, text); // A standby raises no health checks.
    }

    [LoggerMessage(EventId = 4051, Level = LogLevel.Warning, Message = "{Text}")]
    private static partial void NearLimit(ILogger logger, string text);

    /// <param name="Subject">Begins the reason for its restart.</param>
    private sealed record Consumer(int ProcessId, long Bytes, string Subject, Action<string> Restart);

    private sealed record Shortage(string Text, long LimitBytes, TimeSpan LastSeen);
}
