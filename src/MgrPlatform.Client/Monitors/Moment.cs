using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>The current time, passed to a state machine that has no clock.</summary>
/// <param name="Uptime">The monotonic time since the driver started. All timeouts use it.</param>
/// <param name="Wall">The wall-clock time. It is used only for timestamps in messages and for the expiry of rotating keys.</param>
public readonly record struct Moment(TimeSpan Uptime, UTime Wall);
