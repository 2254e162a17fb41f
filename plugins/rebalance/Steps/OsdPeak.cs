namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>The raw usage and the PG count of an OSD if everything arrives before anything is deleted.</summary>
internal readonly record struct OsdPeak(long Bytes, int Pgs);
