using System.Buffers;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Daemons;

/// <summary>
/// The last readings of all counters of one daemon: the newest as numbers, the older ones as differences. Not thread-safe.
/// </summary>
/// <param name="capacity">Readings kept; Ceph keeps 20.</param>
internal sealed class CounterHistory(int capacity = CounterHistory.CephCapacity)
{
    public const int CephCapacity = 20;

    private readonly double[] _times = new double[capacity];
    private CounterDeltas _deltas = new(capacity); // How each reading differs from the one before it.
    private ulong[] _latest = [];
    private long[]? _since; // The first reading of each counter; null if every reading has every counter.
    private long _readings;

    public CounterLayout Layout { get; private set; } = CounterLayout.Empty;

    /// <summary>Readings that are kept.</summary>
    public int Count => (int)Math.Min(_readings, capacity);

    public ReadOnlySpan<ulong> Newest => _latest;

    /// <summary>Zero before the first reading.</summary>
    public double NewestTime => _readings == 0 ? 0 : _times[(_readings - 1) % capacity];

    public void Add(double time, CounterLayout layout, ReadOnlySpan<ulong> values)
    {
        if (!ReferenceEquals(layout, Layout))
        {
            Rearrange(layout);
        }

        _times[_readings % capacity] = time;
        var buffer = ArrayPool<byte>.Shared.Rent(CounterDelta.MaxLength(values.Length));
        _deltas.Add(CounterDelta.Encode(_latest, values, buffer));
        ArrayPool<byte>.Shared.Return(buffer);
        values.CopyTo(_latest);
        _readings++;
    }

    /// <summary>The newest sample of a counter; null if the counter was declared after the last reading.</summary>
    public CounterSample? Latest(int counter) => SamplesOf(counter) == 0 ? null : Sample(_readings - 1, NewestOf(counter));

    /// <summary>Oldest first.</summary>
    public CounterSample[] Samples(int counter)
    {
        var samples = new CounterSample[SamplesOf(counter)];
        var offset = Layout.OffsetOf(counter);
        var newest = NewestOf(counter);
        Span<ulong> values = stackalloc ulong[newest.Length];
        newest.CopyTo(values);
        for (var age = 0; age < samples.Length; age++)
        {
            if (age > 0)
            {
                CounterDelta.StepBack(_deltas[age - 1], values, offset);
            }

            samples[^(age + 1)] = Sample(_readings - 1 - age, values);
        }

        return samples;
    }

    private int SamplesOf(int counter) => (int)Math.Min(Count, _readings - (_since?[counter] ?? 0));

    /// <summary>A counter's value, followed by its count if it is an average.</summary>
    private ReadOnlySpan<ulong> NewestOf(int counter) => Newest.Slice(Layout.OffsetOf(counter), Layout.Schemas[counter].IsAverage ? 2 : 1);

    private CounterSample Sample(long reading, ReadOnlySpan<ulong> values) =>
        new(_times[reading % capacity], values[0], values is [_, var count] ? count : 0);

    /// <summary>Switches to a new layout. Counters in both layouts keep their readings. This is rare, so it need not be fast.</summary>
    private void Rearrange(CounterLayout layout)
    {
        if (_readings == 0)
        {
            (Layout, _latest) = (layout, new ulong[layout.ValueCount]);
            return;
        }

        var since = new long[layout.Schemas.Length];
        var sources = new int[layout.ValueCount];
        Array.Fill(sources, -1);
        for (var i = 0; i < since.Length; i++)
        {
            var known = Layout.IndexOf(layout.Schemas[i].Path);
            var isSame = known >= 0 && Layout.Schemas[known].IsAverage == layout.Schemas[i].IsAverage;
            since[i] = isSame ? _since?[known] ?? 0 : _readings;
            for (var word = 0; isSame && word < (layout.Schemas[i].IsAverage ? 2 : 1); word++)
            {
                sources[layout.OffsetOf(i) + word] = Layout.OffsetOf(known) + word;
            }
        }

        RearrangeValues(sources);
        Layout = layout;
        _since = Array.TrueForAll(since, static reading => reading == 0) ? null : since;
    }

    private void RearrangeValues(int[] sources)
    {
        var deltas = new Stack<byte[]>();
        var values = _latest;
        _latest = Pick(values, sources);
        var newer = _latest;
        for (var age = 0; age < Count; age++)
        {
            values = (ulong[])values.Clone();
            CounterDelta.StepBack(_deltas[age], values);
            var older = Pick(values, sources);
            deltas.Push(CounterDelta.Encode(older, newer, new byte[CounterDelta.MaxLength(newer.Length)]).ToArray());
            newer = older;
        }

        _deltas = new CounterDeltas(capacity);
        foreach (var delta in deltas)
        {
            _deltas.Add(delta);
        }
    }

    private static ulong[] Pick(ulong[] values, int[] sources) => Array.ConvertAll(sources, source => source < 0 ? 0 : values[source]);
}
