using MgrPlatform.Monitor.Sessions;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Failure reports that get their reply when the target is down in the map. Only a reporter's latest report is kept.</summary>
internal sealed class WaitingReporters
{
    private readonly SortedDictionary<int, Dictionary<int, MonitorOperation>> _byTarget = [];

    /// <returns>The report that this one replaces, if any.</returns>
    public MonitorOperation? Add(int target, int reporter, MonitorOperation operation)
    {
        if (!_byTarget.TryGetValue(target, out var reports))
        {
            _byTarget[target] = reports = [];
        }

        var former = reports.GetValueOrDefault(reporter);
        reports[reporter] = operation;
        return former;
    }

    public MonitorOperation? Remove(int target, int reporter) =>
        _byTarget.TryGetValue(target, out var reports) && reports.Remove(reporter, out var operation) ? operation : null;

    /// <summary>Removes and returns the reports whose target matches the predicate.</summary>
    public List<MonitorOperation> Take(Func<int, bool> isTarget)
    {
        List<MonitorOperation> taken = [];
        foreach (var target in _byTarget.Keys.Where(isTarget).ToList())
        {
            taken.AddRange(_byTarget[target].Values);
            _byTarget.Remove(target);
        }

        return taken;
    }
}
