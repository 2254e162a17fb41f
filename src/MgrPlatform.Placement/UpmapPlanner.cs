using MgrPlatform.Contract;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>
/// Balances the PGs of some pools over their OSDs by weight. Counterproductive upmaps are removed first. Then replicas move one at a time
/// from the most overfull OSD to the most underfull one, if the PG's rule allows it. Pure.
/// </summary>
internal sealed class UpmapPlanner
{
    private readonly OsdMap _map;
    private readonly Dictionary<int, Load> _loads = [];
    private readonly HashSet<Pg> _excepted = [];
    private readonly HashSet<Pg> _changed = [];

    /// <exception cref="Wire.Encoding.WireFormatException">The map's CRUSH buckets do not form trees.</exception>
    public UpmapPlanner(OsdMap map, IReadOnlyCollection<long> pools)
        : this(new PgMapper(map), pools)
    {
    }

    public UpmapPlanner(PgMapper mapper, IReadOnlyCollection<long> pools)
    {
        var map = _map = mapper.OsdMap;
        if (map.Client.Crush is not { } crush)
        {
            return;
        }

        var standIns = new Dictionary<int, StandIns>();
        foreach (var id in pools)
        {
            var pool = map.Client.Pools[id];
            if (pool.CrushRule >= 0 && pool.CrushRule < crush.Rules.Count && crush.Rules[pool.CrushRule] is { } rule)
            {
                Share(crush, pool);
                if (!standIns.TryGetValue(pool.CrushRule, out var ofRule))
                {
                    standIns[pool.CrushRule] = ofRule = new StandIns(crush, rule);
                }

                Place(mapper, id, ofRule);
            }
        }
    }

    /// <summary>How many PGs the fullest OSD has beyond its share, or the emptiest below it.</summary>
    public double Deviation => _loads.Values.Select(static load => Math.Abs(load.Deviation)).DefaultIfEmpty(0).Max();

    /// <inheritdoc cref="IPlacement.Balance"/>
    public UpmapPlan Plan(int maxDeviation, int maxMoves, CancellationToken cancellationToken)
    {
        var moves = 0;
        while (moves < maxMoves && !cancellationToken.IsCancellationRequested
            && (PutOneBack(maxDeviation) || MoveOne(maxDeviation, cancellationToken)))
        {
            moves++;
        }

        var items = new SortedDictionary<string, IReadOnlyList<(int From, int To)>>(StringComparer.Ordinal);
        foreach (var group in _changed)
        {
            var before = _map.Client.PgUpmapItems.TryGetValue(group.Id, out var given) ? given : [];
            if (!group.Exceptions.SequenceEqual(before))
            {
                items[group.Id.ToString()] = [.. group.Exceptions];
            }
        }

        return new UpmapPlan(moves, items);
    }

    private void Share(CrushMap crush, PgPool pool)
    {
        var weights = (RuleWeights.Of(crush, pool.CrushRule) ?? new Dictionary<int, float>())
            .Select(pair => (Osd: pair.Key, Weight: pair.Value * _map.WeightOf(pair.Key))).Where(static pair => pair.Weight > 0).ToList();
        var sum = weights.Sum(static pair => pair.Weight);
        foreach (var (osd, weight) in weights)
        {
            LoadOf(osd).Share += (double)pool.PgCount * pool.Size * weight / sum;
        }
    }

    private void Place(PgMapper mapper, long id, StandIns standIns)
    {
        mapper.Compute(id);
        var pgs = mapper.OpenPool(id);
        for (var seed = 0u; seed < pgs.Count; seed++)
        {
            var pg = new PgId(id, seed);
            pgs.MoveTo(seed);
            var group = new Pg(pg, [.. pgs.Crush], [.. pgs.Upmapped], _map.Client.PgUpmap.ContainsKey(pg) ? null : standIns);
            foreach (var osd in pgs.Upmapped)
            {
                if (osd != CrushMapper.NoDevice)
                {
                    LoadOf(osd).Pgs.Add(group);
                }
            }

            if (group.HasExceptions)
            {
                _excepted.Add(group);
            }
        }
    }

    private Load LoadOf(int osd)
    {
        if (!_loads.TryGetValue(osd, out var load))
        {
            _loads[osd] = load = new Load(osd);
        }

        return load;
    }

    /// <summary>With a difference of one or less the two would only change places.</summary>
    private static bool IsBetter(Load from, Load to, int maxDeviation) =>
        from.Deviation - to.Deviation > 1 && (from.Deviation > maxDeviation || to.Deviation < -maxDeviation);

    private bool MayTake(Load load) => _map.IsIn(load.Osd) && _map.IsUp(load.Osd);

    private bool PutOneBack(int maxDeviation)
    {
        foreach (var group in _excepted)
        {
            foreach (var (home, now) in group.Exceptions)
            {
                if (_loads.TryGetValue(home, out var to) && _loads.TryGetValue(now, out var from)
                    && IsBetter(from, to, maxDeviation) && MayTake(to) && group.MayMove(now, home))
                {
                    Move(group, from, to);
                    return true;
                }
            }
        }

        return false;
    }

    private bool MoveOne(int maxDeviation, CancellationToken cancellationToken)
    {
        Load[] loads = [.. _loads.Values.OrderByDescending(static load => load.Deviation).ThenBy(static load => load.Osd)];
        Load[] emptiestFirst = [.. loads.Reverse().Where(MayTake)];
        foreach (var from in loads)
        {
            foreach (var to in emptiestFirst.TakeWhile(to => IsBetter(from, to, maxDeviation)))
            {
                if (cancellationToken.IsCancellationRequested)
                {
                    return false;
                }

                if (from.Pgs.Where(group => group.MayMove(from.Osd, to.Osd)).MinBy(group => group.ExceptionsAfter(from.Osd, to.Osd))
                    is { } group)
                {
                    Move(group, from, to);
                    return true;
                }
            }
        }

        return false;
    }

    private void Move(Pg group, Load from, Load to)
    {
        group.Move(from.Osd, to.Osd);
        from.Pgs.Remove(group);
        to.Pgs.Add(group);
        _changed.Add(group);
        if (group.HasExceptions)
        {
            _excepted.Add(group);
        }
        else
        {
            _excepted.Remove(group);
        }
    }

    /// <summary>An OSD: the PGs that it has, and how many it should have.</summary>
    private sealed class Load(int osd)
    {
        public int Osd => osd;

        public List<Pg> Pgs { get; } = [];

        public double Share { get; set; }

        public double Deviation => Pgs.Count - Share;
    }

    /// <param name="crush">Where CRUSH has it.</param>
    /// <param name="now">Where it is with its exceptions.</param>
    /// <param name="standIns">Null for a PG whose whole mapping was set manually.</param>
    private sealed class Pg(PgId id, int[] crush, int[] now, StandIns? standIns)
    {
        // Upmaps replace OSDs sequentially, so they cannot move one OSD to the position where CRUSH chose another.
        private readonly bool _isPlain = crush.AsSpan().SequenceEqual(now) || IsPlain(crush, now);

        public PgId Id => id;

        public IReadOnlyList<int> Now => now;

        /// <summary>Which OSD has the place of which.</summary>
        public IEnumerable<(int From, int To)> Exceptions => crush.Zip(now).Where(static pair => pair.First != pair.Second);

        public bool HasExceptions => !crush.AsSpan().SequenceEqual(now);

        public bool MayMove(int from, int to)
        {
            var place = Array.IndexOf(now, from);
            return _isPlain && !now.Contains(to) && (crush[place] == to || !crush.Contains(to))
                && standIns?.MayReplace(now, place, to) == true;
        }

        public int ExceptionsAfter(int from, int to) =>
            crush.Zip(now).Count(pair => pair.First != (pair.Second == from ? to : pair.Second));

        public void Move(int from, int to) => now[Array.IndexOf(now, from)] = to;

        private static bool IsPlain(int[] crush, int[] now) =>
            crush.Length == now.Length && crush.Zip(now).All(pair => pair.First == pair.Second || !crush.Contains(pair.Second));
    }
}
