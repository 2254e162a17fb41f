using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>A value for some OSDs, in an array indexed by OSD ID. Only IDs from the OSD map may be set.</summary>
internal sealed class OsdTable<T> : IReadOnlyDictionary<int, T>
    where T : class
{
    private const int GrowthStep = 64;

    private T?[] _values = [];
    private OsdTable<T>? _snapshot; // Null after a change.

    public int Count { get; private set; }

    public IEnumerable<int> Keys => this.Select(static pair => pair.Key);

    public IEnumerable<T> Values => _values.Where(static value => value is not null)!;

    public T this[int key] => Find(key) ?? throw new KeyNotFoundException($"osd.{key} has no statistics");

    public T? Find(int osd) => (uint)osd < (uint)_values.Length ? _values[osd] : null;

    /// <param name="value">Null removes the OSD.</param>
    public void Set(int osd, T? value)
    {
        if (osd >= _values.Length)
        {
            Array.Resize(ref _values, osd + GrowthStep);
        }

        Count += (value is null ? 0 : 1) - (_values[osd] is null ? 0 : 1);
        _values[osd] = value;
        _snapshot = null;
    }

    /// <summary>An immutable copy. It is the same instance until the table changes.</summary>
    public IReadOnlyDictionary<int, T> ToSnapshot() => _snapshot ??= new OsdTable<T> { _values = [.. _values], Count = Count };

    public bool ContainsKey(int key) => Find(key) is not null;

    public bool TryGetValue(int key, [MaybeNullWhen(false)] out T value) => (value = Find(key)) is not null;

    public IEnumerator<KeyValuePair<int, T>> GetEnumerator()
    {
        for (var osd = 0; osd < _values.Length; osd++)
        {
            if (_values[osd] is { } value)
            {
                yield return new(osd, value);
            }
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
