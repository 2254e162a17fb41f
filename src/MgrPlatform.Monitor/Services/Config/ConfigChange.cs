namespace MgrPlatform.Monitor.Services.Config;

/// <summary>The change of one option in the configuration history.</summary>
/// <param name="Key">The target and the option's name, such as <c>osd/class:ssd/osd_max_backfills</c>.</param>
/// <param name="Before">The old value; null if the option was not set.</param>
/// <param name="After">The new value; null if the option was removed.</param>
internal sealed record ConfigChange(string Key, string? Before, string? After);
