using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Resolves the flags, such as <c>noout</c>, that are set on an OSD, on its CRUSH ancestors or on its device class.</summary>
public static class OsdRestrictions
{
    /// <summary>Returns the OSD's own state bits, combined with the flags of its ancestors and its device class.</summary>
    public static OsdState FlagsOf(this OsdMap map, int osd) => map.Client.Crush is { } crush
        ? map.StateOf(osd) | InheritedFlags(crush, map.Daemons.CrushNodeFlags, map.Daemons.DeviceClassFlags, osd)
        : map.StateOf(osd);

    public static OsdState InheritedFlags(
        CrushMap crush, IReadOnlyDictionary<int, uint> ofNodes, IReadOnlyDictionary<int, uint> ofClasses, int osd)
    {
        var flags = crush.ItemClasses.TryGetValue(osd, out var classId) ? ofClasses.GetValueOrDefault(classId) : 0;
        if (ofNodes.Count > 0)
        {
            flags |= ofNodes.GetValueOrDefault(osd);
            foreach (var bucket in crush.AncestorsOf(osd))
            {
                flags |= ofNodes.GetValueOrDefault(bucket.Id);
            }
        }

        return (OsdState)flags;
    }
}
