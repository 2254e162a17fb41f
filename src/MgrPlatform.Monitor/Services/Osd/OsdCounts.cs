using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>How many OSDs exist, are up, and are in.</summary>
internal readonly record struct OsdCounts(int Existing, int Up, int In)
{
    public static OsdCounts Of(OsdMap map)
    {
        var existing = 0;
        var up = 0;
        var inside = 0;
        for (var osd = 0; osd < map.Client.MaxOsd; osd++)
        {
            existing += map.Exists(osd) ? 1 : 0;
            up += map.IsUp(osd) ? 1 : 0;
            inside += map.IsIn(osd) ? 1 : 0;
        }

        return new OsdCounts(existing, up, inside);
    }

    public bool HasUpRatio(double ratio) => Existing > 0 && Up / (double)Existing >= ratio;

    public bool HasInRatio(double ratio) => Existing > 0 && In / (double)Existing >= ratio;
}
