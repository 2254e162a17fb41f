namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>
/// A shard goes from the fullest OSD to a partner. The partner may pass a second shard on: back to the fullest OSD, which makes a swap,
/// or to a third OSD.
/// </summary>
internal readonly record struct Move(Shard Shard, OsdLoad Partner, Shard? Passed = null, OsdLoad? PassedTo = null)
{
    public long Cost => Shard.CostOfMove(Partner) + (Passed?.CostOfMove(PassedTo!) ?? 0);

    /// <summary>The highest utilization among the move's OSDs afterwards.</summary>
    public double Peak()
    {
        var passed = Passed?.Bytes ?? 0;
        var isSwap = PassedTo == Shard.Osd;
        var source = Shard.Osd.UtilizationWith((isSwap ? passed : 0) - Shard.Bytes);
        var third = isSwap || PassedTo is null ? 0 : PassedTo.UtilizationWith(passed);
        return Math.Max(Math.Max(source, third), Partner.UtilizationWith(Shard.Bytes - passed));
    }

    public void Apply(Layout layout)
    {
        layout.Move(Shard, Partner);
        if (Passed is not null)
        {
            layout.Move(Passed, PassedTo!);
        }
    }
}
