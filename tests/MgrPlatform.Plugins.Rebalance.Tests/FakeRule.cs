namespace MgrPlatform.Plugins.Rebalance.Tests;

/// <summary>A CRUSH rule with its pool's size. A host holds at most one shard of a PG.</summary>
internal sealed record FakeRule(string? DeviceClass = null, int Size = 3, int DataShards = 1)
{
    /// <summary>Adds a level above the hosts: the PG uses as few racks as possible, with this many shards in each.</summary>
    public int? PerRack { get; init; }

    /// <summary>Adds a take step for the first shard.</summary>
    public string? FirstClass { get; init; }

    public string? Unsupported { get; init; }

    public bool Reaches(int position, FakeOsd osd) =>
        (position == 0 ? FirstClass ?? DeviceClass : DeviceClass) is not { } wanted || wanted == osd.DeviceClass;

    public bool AllowsTogether(IReadOnlyList<FakeOsd> osds)
    {
        var racks = osds.CountBy(static osd => osd.Rack).ToList();
        var fitsRacks = PerRack is null || (racks.Count <= Size / PerRack && racks.TrueForAll(rack => rack.Value <= PerRack));
        return fitsRacks && osds.DistinctBy(static osd => osd.Host).Count() == osds.Count;
    }
}
