using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Daemons;

/// <summary>
/// The modules' performance queries and their results. Equal queries are sent to daemons as one, but each keeps its own rows.
/// Thread-safe.
/// </summary>
public sealed class PerfQueryCollector : IPerfQueries
{
    private readonly Lock _lock = new();
    private readonly Dictionary<long, PerfQueryRows> _queries = [];
    private long _last;
    private bool _isChanged;

    /// <summary>Raised when daemons must be notified. Handlers must only queue the work.</summary>
    public event Action? Changed;

    public long Add(PerfQuery query)
    {
        long id;
        lock (_lock)
        {
            id = ++_last;
            _queries[id] = new PerfQueryRows(query);
        }

        MarkChanged();
        return id;
    }

    public void Remove(long id)
    {
        lock (_lock)
        {
            _queries.Remove(id);
        }

        MarkChanged();
    }

    public PerfQueryResult? Take(long id)
    {
        lock (_lock)
        {
            return _queries.GetValueOrDefault(id)?.Take();
        }
    }

    /// <summary>Whether daemons must be notified. Several changes are combined into one message per daemon.</summary>
    public bool TakeChange() => Interlocked.Exchange(ref _isChanged, false);

    /// <summary>The queries for daemons of a type. Among equal queries, one without a limit removes the others' limits.</summary>
    public IReadOnlyList<PerfMetricRequest> RequestsFor(string service)
    {
        List<PerfMetricRequest> requests = [];
        lock (_lock)
        {
            var left = _queries.Values.Where(rows => rows.Query.Service == service).ToList();
            while (left is [{ Asked: var asked }, ..])
            {
                var limits = left.Where(rows => rows.Replies(asked)).Select(static rows => rows.Query.Limit).Distinct().ToList();
                requests.Add(new PerfMetricRequest(
                    asked,
                    limits.Contains(null) ? []
                    : [.. limits.Select(static limit => new PerfMetricLimit(limit!.Value.OrderBy, limit.Value.MaxCount))]));
                left.RemoveAll(rows => rows.Replies(asked));
            }
        }

        return requests;
    }

    /// <param name="sender">The type in the sender's ticket. Metrics from clients are ignored.</param>
    public void Report(EntityType sender, MMgrReport report, double now)
    {
        var reports = report.Metrics?.Reports ?? report.OsdMetrics;
        if (reports.Count == 0)
        {
            return;
        }

        lock (_lock)
        {
            foreach (var found in reports)
            {
                foreach (var rows in _queries.Values)
                {
                    if (rows.Query.Service == sender.ToName() && rows.Replies(found.Query))
                    {
                        rows.Add(found, report.Metrics?.DelayedRanks ?? [], now);
                    }
                }
            }
        }
    }

    private void MarkChanged()
    {
        if (!Interlocked.Exchange(ref _isChanged, true))
        {
            Changed?.Invoke();
        }
    }
}
