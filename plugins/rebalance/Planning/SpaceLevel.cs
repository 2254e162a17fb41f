namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <param name="Fullest">The raw utilization of the fullest OSD.</param>
/// <param name="UsableBytes">
/// What the pools store if they grow in proportion until an OSD is full; null if their sizes are unknown or too small to extrapolate.
/// </param>
internal sealed record SpaceLevel(double Fullest, long? UsableBytes);
