using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Daemons;

/// <summary>The rows of one query. OSDs report increments since their last report, and MDSs report current values.</summary>
internal sealed class PerfQueryRows(PerfQuery query)
{
    // This limit keeps the rows' JSON within one line, for a runner that takes no large messages.
    private const int MaxBytes = 12 * 1024 * 1024;
    private const int BytesOfACounter = 44;
    private const int BytesOfARow = 64;

    // An OSD's counters from here on are latencies, with a sum and a count.
    private const byte FirstLatency = 6;

    private static readonly Comparer<string[]> GroupOrder =
        Comparer<string[]>.Create(static (one, other) => one.AsSpan().SequenceCompareTo(other, StringComparer.Ordinal));

    private static readonly Comparer<IReadOnlyList<string[]>> KeyOrder = Comparer<IReadOnlyList<string[]>>.Create(
        static (one, other) => one.Zip(other, GroupOrder.Compare).FirstOrDefault(static order => order != 0));

    private SortedDictionary<IReadOnlyList<string[]>, ulong[]> _rows = new(KeyOrder);
    private IReadOnlyList<int> _delayed = [];
    private long _bytes;
    private long _dropped;
    private double _reported;

    public PerfQuery Query => query;

    public PerfMetricQuery Asked { get; } =
        new([.. query.Keys.Select(static key => new PerfMetricKey(key.Type, key.Pattern))], query.Counters);

    public bool Replies(PerfMetricQuery other) => other.Keys.SequenceEqual(Asked.Keys) && other.Counters.SequenceEqual(Asked.Counters);

    public void Add(PerfMetricReport report, IReadOnlyList<int> delayed, double now)
    {
        (_delayed, _reported) = (delayed, now);
        foreach (var row in report.Rows)
        {
            if (Find(row.Key) is { } counters)
            {
                Count(counters, report.Counters, row.Unpack());
            }
            else
            {
                _dropped++;
            }
        }
    }

    public PerfQueryResult Take()
    {
        var result = new PerfQueryResult(_rows, _dropped, _delayed, _reported);
        (_rows, _bytes, _dropped) = (new(KeyOrder), 0, 0);
        return result;
    }

    private ulong[]? Find(IReadOnlyList<string[]> key)
    {
        if (key.Count != query.Keys.Length)
        {
            return null;
        }

        if (!_rows.TryGetValue(key, out var counters))
        {
            var bytes = BytesOfARow + (query.Counters.Length * BytesOfACounter)
                + key.Sum(static groups => groups.Sum(static group => (6L * group.Length) + 3)); // Any letter may need an escape.
            if (_bytes + bytes > MaxBytes)
            {
                return null;
            }

            _bytes += bytes;
            _rows[key] = counters = new ulong[2 * query.Counters.Length];
        }

        return counters;
    }

    /// <param name="reported">The query's counters in its order, less those that the daemon does not know.</param>
    private void Count(ulong[] counters, IReadOnlyList<byte> reported, ReadOnlySpan<ulong> values)
    {
        var isOsd = query.Service == "osd";
        var place = -1;
        foreach (var counter in reported)
        {
            var width = isOsd && counter < FirstLatency ? 1 : 2;
            place = place + 1 < query.Counters.Length ? query.Counters.IndexOf(counter, place + 1) : -1;
            if (place < 0 || values.Length < width)
            {
                return;
            }

            for (var i = 0; i < width; i++)
            {
                counters[(2 * place) + i] = unchecked(values[i] + (isOsd ? counters[(2 * place) + i] : 0));
            }

            values = values[width..];
        }
    }
}
