using System.Buffers;
using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Daemons;

/// <summary>
/// The state of one daemon, stored compactly because there may be thousands. Thread-safe; the lock is held for microseconds.
/// </summary>
internal sealed class DaemonRecord
{
    private static readonly ImmutableSortedDictionary<string, string> NoTexts =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    private readonly Lock _lock = new();
    private readonly CounterHistory _history = new();
    private volatile DaemonState _state;

    public DaemonRecord(DaemonKey key)
    {
        Key = key;
        _state = new DaemonState(key, "", NoTexts, NoTexts, new CounterView(this));
    }

    public DaemonKey Key { get; }

    /// <summary>The session that reports for this daemon; null if it is disconnected.</summary>
    public DaemonSession? Owner { get; set; }

    /// <summary>The entity that registered it as a service; null when it is not a service.</summary>
    public EntityName? Registrant { get; set; }

    public DaemonState State => _state;

    public CounterLayout Layout
    {
        get
        {
            lock (_lock)
            {
                return _history.Layout;
            }
        }
    }

    /// <summary>When it was last seen, in seconds since 1970.</summary>
    public double LastSeen { get; set; }

    /// <summary>Its metadata must be fetched from the monitors, because it has started or was not known before.</summary>
    public bool NeedsMetadata { get; set; }

    /// <summary>When it last reported its status, in seconds since 1970.</summary>
    public double StatusReceivedAt { get; set; }

    public IReadOnlyList<DaemonHealthMetric> HealthMetrics
    {
        get;
        set
        {
            // Keep the old list if it is equal, so that the new one is collected in generation 0.
            if (!field.SequenceEqual(value))
            {
                field = value;
                HasHealthProblem = value.Any(static metric => metric.Value != 0);
            }
        }
    } = [];

    public bool HasHealthProblem { get; private set; }

    public IReadOnlyDictionary<string, string> TaskStatus { get; set; } = NoTexts;

    /// <summary>The non-default options; null until the daemon reports them.</summary>
    public DaemonConfig? Config { get; set; }

    public IReadOnlyDictionary<string, string> Defaults { get; set; } = NoTexts;

    /// <summary>Returns false if the metadata is unchanged.</summary>
    public bool SetMetadata(IReadOnlyDictionary<string, string> metadata)
    {
        NeedsMetadata = false;
        var known = _state.Metadata;
        if (metadata.Count == known.Count && metadata.All(pair => known.TryGetValue(pair.Key, out var value) && value == pair.Value))
        {
            return false;
        }

        var texts = metadata.ToImmutableSortedDictionary(StringComparer.Ordinal);
        _state = _state with { Metadata = texts, Hostname = texts.GetValueOrDefault("hostname", "") };
        return true;
    }

    public void SetStatus(IEnumerable<KeyValuePair<string, string>> status) =>
        _state = _state with { Status = status.ToImmutableSortedDictionary(StringComparer.Ordinal) };

    public void AddReading(double time, CounterLayout layout, ReadOnlySpan<ulong> values)
    {
        lock (_lock)
        {
            _history.Add(time, layout, values);
        }
    }

    public CounterSchema[] CopyLatest(IBufferWriter<ulong> values, out double time)
    {
        lock (_lock)
        {
            values.Write(_history.Newest);
            time = _history.NewestTime;
            return _history.Layout.Schemas;
        }
    }

    public CounterSample[] Samples(CounterLayout layout, int index)
    {
        lock (_lock)
        {
            return Locate(layout, index) is >= 0 and var now ? _history.Samples(now) : [];
        }
    }

    public CounterSample? Latest(CounterLayout layout, int index)
    {
        lock (_lock)
        {
            return Locate(layout, index) is >= 0 and var now ? _history.Latest(now) : null;
        }
    }

    /// <summary>The current index of a counter that was found in an earlier layout.</summary>
    private int Locate(CounterLayout layout, int index) =>
        ReferenceEquals(layout, _history.Layout) ? index : _history.Layout.IndexOf(layout.Schemas[index].Path);
}
