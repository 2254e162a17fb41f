using System.Globalization;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Numbers and lists in messages.</summary>
internal static class Wording
{
    public static string Percent(double? ratio) => ratio?.ToString("0.0%", CultureInfo.InvariantCulture) ?? "unknown";

    public static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    public static string List(IEnumerable<string> names, int max = 3)
    {
        var all = names.ToList();
        return string.Join(", ", all.Take(max)) + (all.Count > max ? $" and {all.Count - max} more" : "");
    }

    public static string Classes(IEnumerable<OsdLoad> osds) =>
        string.Join('+', osds.Select(static osd => osd.Info.DeviceClass ?? "none").Distinct().Order(StringComparer.Ordinal));

    /// <summary>A plan starts from the state after the backfill in progress, which must not be taken for the present one.</summary>
    public static string Baseline(bool isMoving) => isMoving ? "AFTER BACKFILL" : "NOW";
}
