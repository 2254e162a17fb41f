using System.Globalization;

namespace MgrPlatform.Plugins.Diagnose;

internal static class CephTime
{
    /// <summary>Null for a time that has never been set, which Ceph prints as <c>0.000000</c>.</summary>
    public static DateTimeOffset? Parse(string text) =>
        text.Contains(':', StringComparison.Ordinal)
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;
}
