using System.Text.Json;

namespace MgrPlatform.DevHost;

/// <summary>An OSD as the cluster's map has it.</summary>
/// <param name="Uuid">The UUID that was passed to <c>osd new</c>.</param>
/// <param name="StaysDown">The flag <c>noup</c> is set, for it or for all.</param>
internal sealed record KnownOsd(Guid Uuid, bool StaysDown)
{
    /// <summary>Reads <c>osd dump</c>; by number.</summary>
    public static Dictionary<int, KnownOsd> ReadAll(JsonElement dump)
    {
        var isNoUp = dump.GetProperty("flags").GetString()!.Split(',').Contains("noup");
        return dump.GetProperty("osds").EnumerateArray().ToDictionary(
            static osd => osd.GetProperty("osd").GetInt32(),
            osd => new KnownOsd(
                osd.GetProperty("uuid").GetGuid(),
                isNoUp || osd.GetProperty("state").EnumerateArray().Any(static state => state.GetString() == "noup")));
    }
}
