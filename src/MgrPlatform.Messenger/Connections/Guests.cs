using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Connections;

/// <summary>
/// The lossy sessions that peers have opened. Each holds a descriptor and memory until its peer closes it, so their number is limited, and
/// a single key cannot use all slots.
/// </summary>
internal sealed class Guests(int limit)
{
    private readonly Dictionary<PeerConnection, string> _all = [];
    private readonly Dictionary<string, int> _byName = new(StringComparer.Ordinal);

    public int Count => _all.Count;

    /// <summary>Returns true if another session with this name would exceed a limit.</summary>
    public bool Refuse(EntityName? name, [NotNullWhen(true)] out string? reason)
    {
        reason = null;
        if (_all.Count >= limit)
        {
            reason = string.Create(CultureInfo.InvariantCulture, $"too many connections: {_all.Count} clients are connected");
        }
        else if (name is { } known && _byName.GetValueOrDefault(known.ToString()) is var count && count >= Math.Max(1, limit / 2))
        {
            reason = string.Create(CultureInfo.InvariantCulture, $"too many connections: {known} already has {count}");
        }

        return reason is not null;
    }

    public void Add(PeerConnection connection, EntityName? name)
    {
        var key = name?.ToString() ?? "";
        _all.Add(connection, key);
        _byName[key] = _byName.GetValueOrDefault(key) + 1;
    }

    /// <summary>Does nothing if the connection is not in the set.</summary>
    public void Remove(PeerConnection connection)
    {
        if (_all.Remove(connection, out var key) && --_byName[key] == 0)
        {
            _byName.Remove(key);
        }
    }
}
