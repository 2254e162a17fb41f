using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Daemons;

/// <summary>Keeps one copy of the non-default options that daemons have in common, which is most of them. Thread-safe.</summary>
internal sealed class SharedOptions
{
    private volatile OrderedDictionary<string, OrderedDictionary<int, string>> _previous = [];

    /// <summary>An equal configuration that reuses the entries of the previous one.</summary>
    public DaemonConfig Intern(DaemonConfig config)
    {
        var previous = _previous;
        var values = new OrderedDictionary<string, OrderedDictionary<int, string>>(config.Values.Count);
        foreach (var option in config.Values)
        {
            var isKnown = previous.TryGetValue(option.Key, out var known, out var index) && AreEqual(known, option.Value);
            var (name, levels) = isKnown ? previous.GetAt(index) : option;
            values[name] = levels;
        }

        _previous = values;
        return config with { Values = values };
    }

    private static bool AreEqual(OrderedDictionary<int, string> left, OrderedDictionary<int, string> right)
    {
        foreach (var (level, value) in left)
        {
            if (!right.TryGetValue(level, out var other) || other != value)
            {
                return false;
            }
        }

        return left.Count == right.Count;
    }
}
