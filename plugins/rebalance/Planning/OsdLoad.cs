using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>
/// What an OSD holds in the plan so far. The sizes mean something only if <see cref="IsKnown"/>. <see cref="Size"/> and <see cref="Used"/>
/// leave out its fixed usage, so that OSDs with the same <see cref="Utilization"/> become full at the same time as the pools grow.
/// </summary>
internal sealed class OsdLoad(PlacementOsd info, int parts, PlanOptions options)
{
    /// <summary>Keeps the size positive on an OSD that its fixed usage fills.</summary>
    private const double MinShareForData = 0.01;

    private static readonly Comparer<Shard> BySize = Comparer<Shard>.Create(static (left, right) => left.Bytes.CompareTo(right.Bytes));

    public PlacementOsd Info { get; } = info;

    public int Id { get; } = info.Id;

    public string Name => $"osd.{Id}";

    public bool IsKnown { get; } = info is { Size: > 0, Used: not null, Projected: not null, MaxPgs: not null };

    /// <summary>Whether the plan may send data to it.</summary>
    public bool CanReceive { get; set; }

    public double Size { get; } =
        info.Size is { } raw ? Math.Max(raw - (info.Fixed.GetValueOrDefault() / options.FullRatio), MinShareForData * raw) : double.NaN;

    public long InitialUsed => Info.Projected.GetValueOrDefault() - Fixed;

    /// <summary>The data after all pending and planned backfill.</summary>
    public long Used { get; private set; } = info.Projected.GetValueOrDefault() - info.Fixed.GetValueOrDefault();

    public long Fixed => Info.Fixed.GetValueOrDefault();

    /// <summary>The raw usage if all incoming shards arrive before any shard leaves. Ceph, not the plan, chooses the order.</summary>
    public long WorstCaseUsed { get; set; } = info.Used.GetValueOrDefault() - (options.AssumesDeletion ? info.Undeleted ?? 0 : 0);

    /// <summary>The PG count in the same case.</summary>
    public int WorstCasePgs { get; private set; } = info.PgCount - (options.AssumesDeletion ? info.UndeletedPgs : 0);

    /// <summary>The raw usage at which Ceph refuses backfill.</summary>
    public double BackfillLimit { get; } = options.BackfillFullRatio * info.Size.GetValueOrDefault();

    public int AllowedPgs { get; } = PgLimit.AllowedOn(info);

    public double Utilization => Used / Size;

    public double InitialUtilization => InitialUsed / Size;

    /// <summary>The number of all its shards, movable or not.</summary>
    public int ShardCount { get; set; }

    /// <summary>The bytes of all its shards, by the index of their <see cref="PoolPart"/>.</summary>
    public long[] PartBytes { get; } = new long[parts];

    /// <summary>The movable shards, smallest first.</summary>
    public List<Shard> Shards { get; } = [];

    /// <summary>Those of <see cref="Shards"/> that the plan brings here, smallest first.</summary>
    public List<Shard> Incoming { get; } = [];

    /// <summary>The shards that the plan takes away.</summary>
    public List<Shard> Outgoing { get; } = [];

    public double UtilizationWith(long bytes) => (Used + bytes) / Size;

    /// <summary>Converts a <see cref="Utilization"/> to the one that <c>osd df</c> would show.</summary>
    public double ToRaw(double utilization) => ((utilization * Size) + Fixed) / Info.Size.GetValueOrDefault();

    public void SortShards() => Shards.Sort(BySize);

    public void Add(Shard shard)
    {
        Account(shard, 1);
        InsertSorted(Shards, shard);
        if (shard.Origin == Id)
        {
            Outgoing.Remove(shard);
        }
        else
        {
            InsertSorted(Incoming, shard);
        }
    }

    public void Remove(Shard shard)
    {
        Account(shard, -1);
        Shards.Remove(shard);
        if (shard.Origin == Id)
        {
            Outgoing.Add(shard);
        }
        else
        {
            Incoming.Remove(shard);
        }
    }

    private static void InsertSorted(List<Shard> shards, Shard shard)
    {
        var index = shards.BinarySearch(shard, BySize);
        shards.Insert(index < 0 ? ~index : index, shard);
    }

    private void Account(Shard shard, int sign)
    {
        Used += sign * shard.Bytes;
        WorstCaseUsed += shard.Origin == Id ? 0 : sign * shard.Bytes;
        WorstCasePgs += shard.Origin == Id ? 0 : sign;
        PartBytes[shard.Part] += sign * shard.Bytes;
        ShardCount += sign;
    }
}
