using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Resolves the flags, such as <c>noout</c>, that are set on an OSD, on its CRUSH ancestors or on its device class.</summary>
internal static class OsdRestrictions
{
    /// <summary>Returns the OSD's own state bits, combined with the flags of its ancestors and its device class.</summary>
    public static OsdState FlagsOf(this OsdMap map, int osd)
    {
        var flags = map.StateOf(osd);
        if (map.Client.Crush is not { } crush)
        {
            return flags;
        }

        if (map.Daemons.CrushNodeFlags.Count > 0)
        {
            flags |= Node(map, osd);
            foreach (var bucket in crush.AncestorsOf(osd))
            {
                flags |= Node(map, bucket.Id);
            }
        }

        if (crush.ItemClasses.TryGetValue(osd, out var classId) && map.Daemons.DeviceClassFlags.TryGetValue(classId, out var ofClass))
        {
            flags |= (OsdState)ofClass;
        }

        return flags;
    }

    private static OsdState Node(OsdMap map, int id) => (OsdState)(map.Daemons.CrushNodeFlags.TryGetValue(id, out var flags) ? flags : 0);
}
