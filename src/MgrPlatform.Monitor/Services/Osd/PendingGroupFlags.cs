using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The flags, such as <c>noout</c>, that CRUSH buckets or device classes have in the next epoch.</summary>
internal sealed class PendingGroupFlags(IReadOnlyDictionary<int, uint> committed)
{
    private readonly Dictionary<int, uint> _values = new(committed);
    private readonly SortedDictionary<int, uint> _changes = [];

    public IReadOnlyDictionary<int, uint> Values => _values;

    /// <summary>The entries of the incremental. The value 0 removes an entry from the map.</summary>
    public IReadOnlyDictionary<int, uint> Changes => _changes;

    public void Set(int id, OsdState bits, bool isSet)
    {
        var old = _values.GetValueOrDefault(id);
        _values[id] = _changes[id] = isSet ? old | (uint)bits : old & ~(uint)bits;
    }

    /// <summary>Clears the flags of each ID that has no name.</summary>
    public void KeepOnly(IReadOnlyDictionary<int, string> names)
    {
        foreach (var id in _values.Keys.Where(id => !names.ContainsKey(id)).ToList())
        {
            _values.Remove(id);
            _changes[id] = 0;
        }
    }
}
