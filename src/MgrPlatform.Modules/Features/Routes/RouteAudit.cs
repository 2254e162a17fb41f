using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Logs;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>
/// Writes the requests that may change something to the audit log. Above a rate that the monitors can bear, a client's requests to one
/// route share a line, so no request waits for the log and none is missing from it. Thread-safe.
/// </summary>
internal sealed class RouteAudit(Action<ClusterLogEntry> write, TimeProvider time)
{
    public const int MaxGroups = 20_000;
    public const int MaxListedPaths = 8;

    private const int MaxPathLength = 200;

    // Single lines and combined lines each get half of what a module may write to the cluster log.
    private const int BurstBytes = ClusterLogBudget.BurstBytes / 2;
    private const int BytesPerSecond = ClusterLogBudget.BytesPerSecond / 2;

    public static readonly TimeSpan CombiningTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly TokenBucket _singleLines = new(BurstBytes, BytesPerSecond, time);
    private readonly TokenBucket _combinedLines = new(BurstBytes, BytesPerSecond, time);
    private readonly Dictionary<Source, Group> _groups = [];
    private readonly Queue<Group> _oldestFirst = [];

    /// <summary>Call it before the request is sent to its module.</summary>
    /// <exception cref="ModuleCallException">The request cannot be recorded, and must not be sent.</exception>
    public void Record(Source source, string path)
    {
        path = path.Length > MaxPathLength ? path[..MaxPathLength] : path;
        lock (_lock)
        {
            // While an earlier request of this source waits, a single line would overtake it.
            if (!_groups.TryGetValue(source, out var group))
            {
                if (TryWrite(_singleLines, source, source.Describe(path)))
                {
                    return;
                }

                if (_groups.Count >= MaxGroups)
                {
                    throw new ModuleCallException(-Errno.TryAgain, "too many requests wait for the audit log; try again later");
                }

                _groups[source] = group = new Group(source, time.GetTimestamp());
                _oldestFirst.Enqueue(group);
            }

            group.Add(path);
        }
    }

    /// <summary>Writes the combined lines that are due, as far as the rate allows.</summary>
    public void WriteDue()
    {
        lock (_lock)
        {
            while (_oldestFirst.TryPeek(out var group) && time.GetElapsedTime(group.Began) >= CombiningTime
                && TryWrite(_combinedLines, group.Source, group.Describe()))
            {
                _groups.Remove(_oldestFirst.Dequeue().Source);
            }
        }
    }

    /// <summary>Writes all combined lines, because the host stops.</summary>
    public void WriteAll()
    {
        lock (_lock)
        {
            _groups.Clear();
            while (_oldestFirst.TryDequeue(out var group))
            {
                Write(group.Source, group.Describe());
            }
        }
    }

    /// <summary>The client chooses the path, and must not be able to close the quotes around it.</summary>
    private static string Quote(string text) => $"'{text.Replace("'", "%27", StringComparison.Ordinal)}'";

    private bool TryWrite(TokenBucket budget, Source source, string line)
    {
        if (!budget.TryTake(line.Length + ClusterLogBudget.BytesPerLine))
        {
            return false;
        }

        Write(source, line);
        return true;
    }

    private void Write(Source source, string line) => write(new ClusterLogEntry("audit", "info", ModuleText.OneLine(line), source.Gateway));

    /// <param name="Gateway">The module that has received the requests, such as <c>rest</c>.</param>
    /// <param name="Client">As the gateway names it, such as <c>key 'ada'</c>.</param>
    /// <param name="Route">The declared path, such as <c>/osds/{id}</c>.</param>
    internal readonly record struct Source(string Gateway, string Client, string Module, string Method, string Route)
    {
        public string Describe(string path) => $"{Gateway}: {Client} sends {Quote($"{Method} {RouteUrls.BaseOf("/", Module)}{path}")}";
    }

    private sealed class Group(Source source, long began)
    {
        private readonly OrderedDictionary<string, long> _countByPath = new(StringComparer.Ordinal);
        private long _count;

        public Source Source => source;

        public long Began => began;

        public void Add(string path)
        {
            _count++;
            if (_countByPath.TryGetValue(path, out var count) || _countByPath.Count < MaxListedPaths)
            {
                _countByPath[path] = count + 1;
            }
        }

        public string Describe()
        {
            if (_countByPath.Count == 1)
            {
                return source.Describe(_countByPath.GetAt(0).Key) + (_count == 1 ? "" : $" {_count} times");
            }

            var others = _count - _countByPath.Values.Sum();
            var listed = string.Join(", ", _countByPath.Select(static path => $"{path.Value} to {Quote(path.Key)}"));
            return $"{source.Describe(source.Route)} {_count} times: {listed}{(others > 0 ? $", {others} to other paths" : "")}";
        }
    }
}
