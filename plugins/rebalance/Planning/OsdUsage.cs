namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>The used bytes of an OSD before and after a plan; null if unknown. Both include the backfill that is pending.</summary>
internal sealed record OsdUsage(int Id, string? DeviceClass, long? Size, long? Before, long? After);
