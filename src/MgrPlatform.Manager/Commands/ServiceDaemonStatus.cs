using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Commands;

/// <summary>The status that a service daemon reported, and the time of its last beacon.</summary>
public sealed record ServiceDaemonStatus(UTime StatusStamp, UTime LastBeacon, IReadOnlyDictionary<string, string> Status);
