using System.Runtime.InteropServices;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// Reads the mappings of one pool's PGs, one at a time and without allocating. The spans are valid until the next <see cref="MoveTo"/>.
/// Each thread needs its own cursor; <see cref="PgMapper.OpenPool(long)"/> creates one.
/// </summary>
public sealed class PgCursor
{
    private const uint FullAffinity = 0x10000;
    private const int NoOsd = CrushMapper.NoDevice;

    private readonly OsdMap _map;
    private readonly PgPool _pool;
    private readonly PoolCrushInput _input;
    private readonly PoolCrushTable? _table;
    private readonly List<int> _crush = [];
    private readonly List<int> _upmapped = [];
    private readonly List<int> _up = [];
    private readonly List<int> _temporary = [];
    private CrushRuleRunner? _runner;
    private int _upPrimary = -1;
    private int _actingPrimary = -1;

    // Many callers need only the upmapped OSDs, so the up and acting sets of this PG are computed when they are first read.
    private PgId? _unresolved;

    internal PgCursor(OsdMap map, PgPool pool, PoolCrushInput input, PoolCrushTable? table, CrushRuleRunner? runner = null)
    {
        _map = map;
        _pool = pool;
        _input = input;
        _table = table;
        _runner = runner;
    }

    /// <summary>The pool's <c>pg_num</c>.</summary>
    public uint Count => _pool.PgCount;

    /// <summary>The OSDs that CRUSH chose, whether they are up or not.</summary>
    public ReadOnlySpan<int> Crush => CollectionsMarshal.AsSpan(_crush);

    /// <summary><see cref="Crush"/> with the map's upmaps applied.</summary>
    public ReadOnlySpan<int> Upmapped => CollectionsMarshal.AsSpan(_upmapped);

    /// <summary>The up set; in an erasure-coded pool, <see cref="CrushMapper.NoDevice"/> marks a missing shard.</summary>
    public ReadOnlySpan<int> Up => CollectionsMarshal.AsSpan(Resolved()._up);

    public ReadOnlySpan<int> Acting => CollectionsMarshal.AsSpan(Resolved()._temporary.Count > 0 ? _temporary : _up);

    /// <summary>The up primary, or -1 if there is none.</summary>
    public int UpPrimary => Resolved()._upPrimary;

    /// <summary>The acting primary, or -1 if there is none.</summary>
    public int ActingPrimary => Resolved()._actingPrimary;

    /// <exception cref="ArgumentOutOfRangeException">The pool has no such PG.</exception>
    public void MoveTo(uint seed)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(seed, Count);
        var pg = new PgId(_input.PoolId, seed);
        var placementSeed = PgMapper.StableModulo(seed, _pool.PgpCount);
        var chosen = _table is null ? (_runner ??= _input.CreateRunner()).Run(_input.InputOf(placementSeed)) : _table[placementSeed];
        Keep(chosen, OsdState.Exists, _crush);
        ApplyUpmap(pg);
        _unresolved = pg;
    }

    /// <summary>A copy of the current PG's mapping.</summary>
    public PgPlacement ToPlacement()
    {
        var up = Up.ToArray();
        return new PgPlacement(up, UpPrimary, _temporary.Count > 0 ? Acting.ToArray() : up, ActingPrimary);
    }

    private PgCursor Resolved()
    {
        if (_unresolved is { } pg)
        {
            _unresolved = null;
            Keep(Upmapped, OsdState.Exists | OsdState.Up, _up);
            _upPrimary = ApplyAffinity(PgMapper.StableModulo(pg.Seed, _pool.PgpCount));
            ApplyTemporary(pg);
        }

        return this;
    }

    // Copies the OSDs that have the required state. A replicated pool closes the gaps. An erasure-coded pool fills them with
    // NoOsd, because each position is a shard.
    private void Keep(ReadOnlySpan<int> osds, OsdState required, List<int> kept)
    {
        kept.Clear();
        var states = _map.Client.OsdStates;
        var count = states.Count;
        foreach (var osd in osds)
        {
            if ((uint)osd < count && ((OsdState)states[osd] & required) == required)
            {
                kept.Add(osd);
            }
            else if (_pool.Type != PoolType.Replicated)
            {
                kept.Add(NoOsd);
            }
        }
    }

    private void ApplyUpmap(PgId pg)
    {
        _upmapped.Clear();
        if (!_map.Client.PgUpmap.TryGetValue(pg, out var upmap))
        {
            _upmapped.AddRange(Crush);
        }
        else if (IsAnyOut(upmap))
        {
            _upmapped.AddRange(Crush);
            return; // An upmap to an out OSD is ignored, together with the PG's other upmaps.
        }
        else
        {
            _upmapped.AddRange(upmap.AsSpan());
        }

        foreach (var (from, to) in _map.Client.PgUpmapItems.TryGetValue(pg, out var items) ? items : [])
        {
            var at = _upmapped.IndexOf(from);
            if (at >= 0 && !_upmapped.Contains(to) && !IsOut(to))
            {
                _upmapped[at] = to;
            }
        }

        if (_map.Client.PgUpmapPrimaries.TryGetValue(pg, out var primary) && !IsOut(primary)
            && _upmapped.IndexOf(primary) is > 0 and var place)
        {
            (_upmapped[0], _upmapped[place]) = (_upmapped[place], _upmapped[0]);
        }
    }

    private int ApplyAffinity(uint placementSeed)
    {
        var chosen = Up.IndexOfAnyExcept(NoOsd);
        if (chosen < 0)
        {
            return -1;
        }

        for (var at = chosen; at < _up.Count; at++)
        {
            if (_up[at] != NoOsd && Accepts(_up[at], placementSeed))
            {
                chosen = at;
                break;
            }
        }

        var primary = _up[chosen];
        if (chosen > 0 && _pool.Type == PoolType.Replicated)
        {
            _up.RemoveAt(chosen);
            _up.Insert(0, primary);
        }

        return primary;
    }

    private bool Accepts(int osd, uint placementSeed)
    {
        var affinity = _map.PrimaryAffinityOf(osd);
        return affinity >= FullAffinity || CrushHash.Of(_input.InputOf(placementSeed), (uint)osd) >> 16 < affinity;
    }

    private void ApplyTemporary(PgId pg)
    {
        Keep(_map.Client.PgTemp.TryGetValue(pg, out var assigned) ? assigned : [], OsdState.Exists | OsdState.Up, _temporary);
        if (!_map.Client.PrimaryTemp.TryGetValue(pg, out var primary))
        {
            var first = CollectionsMarshal.AsSpan(_temporary).IndexOfAnyExcept(NoOsd);
            primary = first < 0 ? -1 : _temporary[first];
        }

        _actingPrimary = primary != -1 ? primary : _upPrimary;
        if (_temporary.Count > 0)
        {
            _pool.FromPgTemp(_temporary).CopyTo(CollectionsMarshal.AsSpan(_temporary));
        }
    }

    private bool IsAnyOut(int[] osds)
    {
        foreach (var osd in osds)
        {
            if (IsOut(osd))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsOut(int osd) => osd != NoOsd && osd >= 0 && osd < _map.Client.MaxOsd && _map.WeightOf(osd) == 0;
}
