using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>The placement that a plan has reached so far. Moves can be undone.</summary>
internal sealed class Layout
{
    /// <summary>
    /// An OSD with about half of the usual weight per byte or less is being emptied or filled slowly. The reweights that
    /// <c>osd reweight-by-utilization</c> leaves are higher.
    /// </summary>
    private const double MinRelativeWeight = 0.55;

    private static readonly Comparer<OsdLoad> ByUtilization = Comparer<OsdLoad>.Create(static (left, right) =>
        left.Utilization == right.Utilization ? left.Id.CompareTo(right.Id) : left.Utilization.CompareTo(right.Utilization));

    private readonly Dictionary<int, OsdLoad> _osds;
    private readonly Dictionary<PlacementPg, int[]> _mapped = [];
    private readonly Stack<(Shard Shard, OsdLoad Source)> _history = [];

    /// <param name="isMovable">Whether the plan may move a PG's shard away from an OSD.</param>
    public Layout(PlacementModel model, PlanOptions options, Func<PlacementPg, int, bool> isMovable)
    {
        Options = options;
        Parts = [.. model.Pools.Values.SelectMany(PoolPart.Of)];
        Osds = [.. model.Osds.Values.Select(osd => new OsdLoad(osd, Parts.Count, options))];
        _osds = Osds.ToDictionary(static osd => osd.Id);
        for (var part = 0; part < Parts.Count; part++)
        {
            foreach (var pg in Parts[part].Pool.Pgs)
            {
                AddShards(pg, part, isMovable);
            }
        }

        Osds.ForEach(static osd => osd.SortShards());
        EmptiestFirst = [.. Osds.Where(static osd => osd.IsKnown).Order(ByUtilization)];
        ChooseReceivers();
    }

    public PlanOptions Options { get; }

    public List<PoolPart> Parts { get; }

    public List<OsdLoad> Osds { get; }

    /// <summary>The OSDs whose usage is known. Each move updates the order.</summary>
    public List<OsdLoad> EmptiestFirst { get; }

    public long MovedBytes { get; private set; }

    /// <summary>Identifies the present state for <see cref="RollBack"/>.</summary>
    public int Checkpoint => _history.Count;

    public OsdLoad this[int id] => _osds[id];

    public bool IsSelected(OsdLoad osd) =>
        !Options.Excluded.Contains(osd.Id) && (Options.DeviceClass is null || Options.DeviceClass == osd.Info.DeviceClass);

    /// <param name="leaving">A shard that the same move takes from the target. It makes space only if it has not arrived yet.</param>
    public static bool HasRoom(OsdLoad target, Shard shard, Shard? leaving = null) =>
        target.Id == shard.Origin || (target.CanReceive && HasBytes(target, shard, leaving) && HasPgSlot(target, leaving));

    public static bool HasBytes(OsdLoad target, Shard shard, Shard? leaving = null) =>
        target.WorstCaseUsed + shard.Bytes - (leaving is { IsMoved: true } ? leaving.Bytes : 0) < target.BackfillLimit;

    public static bool HasPgSlot(OsdLoad target, Shard? leaving = null) =>
        target.WorstCasePgs < target.AllowedPgs || leaving is { IsMoved: true };

    public bool IsLegal(Shard shard, OsdLoad target) => IsLegal(shard, target, _mapped.GetValueOrDefault(shard.Pg));

    /// <param name="mapped">The PG's OSDs; empty for those before the plan.</param>
    public static bool IsLegal(Shard shard, OsdLoad target, ReadOnlySpan<int> mapped)
    {
        var pg = shard.Pg;

        // An OSD that gave one shard of a PG and took another would need two backfills where one is enough.
        if (!pg.CanMove(shard.Position, target.Id, mapped) || (target.Id != shard.Origin && pg.Mapped.AsSpan().Contains(target.Id)))
        {
            return false;
        }

        if (pg.Pool.IsErasure && !SharedBuckets.KeepsGroups(pg, shard.Position, target.Id, mapped.IsEmpty ? pg.Mapped.AsSpan() : mapped))
        {
            return false;
        }

        // A replica on an OSD that CRUSH chose gets that OSD's position, which must belong to the same take step.
        var position = pg.Crush.AsSpan().IndexOf(target.Id);
        return position < 0 || pg.Pool.Allowed[position] == pg.Pool.Allowed[shard.Position];
    }

    public void Move(Shard shard, OsdLoad target)
    {
        _history.Push((shard, shard.Osd));
        Place(shard, target);
    }

    public void RollBack(int checkpoint)
    {
        while (_history.Count > checkpoint)
        {
            var (shard, source) = _history.Pop();
            Place(shard, source);
        }
    }

    /// <summary>The difference from the first placement. Detours of the search do not appear in it.</summary>
    public IEnumerable<PgMove> Moves() =>
        Osds.SelectMany(static osd => osd.Outgoing)
            .GroupBy(static shard => shard.Pg, static shard => new Transfer(shard.Origin, shard.Osd.Id))
            .Select(pg => new PgMove(pg.Key, [.. _mapped[pg.Key]], [.. pg]));

    public List<OsdUsage> Usage() => Osds.ConvertAll(static osd =>
    {
        long? after = osd.IsKnown ? Math.Max(0, osd.Used + osd.Fixed) : null;
        return new OsdUsage(osd.Id, osd.Info.DeviceClass, osd.Info.Size, osd.Info.Projected, after);
    });

    private void Place(Shard shard, OsdLoad target)
    {
        if (!_mapped.TryGetValue(shard.Pg, out var osds))
        {
            _mapped[shard.Pg] = osds = [.. shard.Pg.Mapped];
        }

        MovedBytes += shard.CostOfMove(target);
        Update(shard.Osd, osd => osd.Remove(shard));
        Update(target, osd => osd.Add(shard));
        osds[shard.Position] = target.Id;
        shard.Osd = target;
    }

    private void Update(OsdLoad osd, Action<OsdLoad> change)
    {
        if (!osd.IsKnown)
        {
            change(osd);
            return;
        }

        EmptiestFirst.RemoveAt(EmptiestFirst.BinarySearch(osd, ByUtilization));
        change(osd);
        EmptiestFirst.Insert(~EmptiestFirst.BinarySearch(osd, ByUtilization), osd);
    }

    private void AddShards(PlacementPg pg, int part, Func<PlacementPg, int, bool> isMovable)
    {
        // A shard of unknown size stays where it is, and the OSD's own report accounts for it.
        var bytes = pg.ShardBytes.GetValueOrDefault();
        var end = Math.Min(Parts[part].First + Parts[part].Count, pg.Mapped.Length);
        for (var position = Parts[part].First; position < end; position++)
        {
            if (!_osds.TryGetValue(pg.Mapped[position], out var osd))
            {
                continue;
            }

            osd.ShardCount++;
            osd.PartBytes[part] += bytes;
            osd.WorstCaseUsed += pg.IsMoving && !HasArrived(pg, position) ? bytes : 0;
            if (isMovable(pg, osd.Id))
            {
                osd.Shards.Add(new Shard(pg, position, part, osd));
            }
        }
    }

    private static bool HasArrived(PlacementPg pg, int position) =>
        pg.Pool.IsErasure ? pg.Acting.IndexOf(pg.Mapped[position]) == position : pg.Acting.Contains(pg.Mapped[position]);

    private void ChooseReceivers()
    {
        var candidates = Osds.Where(osd => osd.IsKnown && IsSelected(osd) && WeightPerByte(osd) > 0);
        foreach (var deviceClass in candidates.GroupBy(static osd => osd.Info.DeviceClass))
        {
            var median = deviceClass.Select(WeightPerByte).Order().ElementAt(deviceClass.Count() / 2);
            foreach (var osd in deviceClass)
            {
                osd.CanReceive = Options.IgnoresWeights || WeightPerByte(osd) >= MinRelativeWeight * median;
            }
        }

        static double WeightPerByte(OsdLoad osd) => osd.Info.CrushWeight * osd.Info.Reweight / osd.Info.Size.GetValueOrDefault();
    }
}
