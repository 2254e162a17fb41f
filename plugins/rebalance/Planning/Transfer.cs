namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>The backfill of one shard, by OSD IDs.</summary>
internal readonly record struct Transfer(int Source, int Target);
