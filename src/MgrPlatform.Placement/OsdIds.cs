using System.Globalization;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement;

/// <summary>OSDs as operators name them: <c>3</c>, <c>osd.3</c>, <c>all</c>.</summary>
public static class OsdIds
{
    private const string Prefix = "osd.";

    /// <summary>Returns the OSD's ID, or null and Ceph's error message.</summary>
    public static int? Parse(string text, out string complaint)
    {
        var digits = text.StartsWith(Prefix, StringComparison.Ordinal) ? text[Prefix.Length..] : text;
        complaint = "";
        if (int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
        {
            return id;
        }

        complaint = $"Expected option value to be integer, got '{digits}'";
        return null;
    }

    /// <summary>Returns the sorted OSD IDs, or null and Ceph's error message.</summary>
    public static SortedSet<int>? ParseList(IEnumerable<string> texts, OsdMap map, out string complaint)
    {
        var osds = new SortedSet<int>();
        complaint = "";
        foreach (var text in texts)
        {
            if (text is "any" or "all" or "*")
            {
                return [.. Of(map)];
            }

            if (Parse(text, out complaint) is not { } osd)
            {
                complaint += $"invalid osd id '{text}'";
                return null;
            }

            osds.Add(osd);
        }

        return osds;
    }

    internal static IEnumerable<int> Of(OsdMap map) => Enumerable.Range(0, map.Client.OsdStates.Count).Where(map.Exists);

    public static string Join(IEnumerable<int> osds) => string.Join(',', osds);
}
