using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.TestKit;

/// <summary>The map of tests/assets/vectors/placement, with all OSDs up and in, and a pool for each of its rules.</summary>
public static class RackMap
{
    public const long ByHost = 1;
    public const long ByRack = 2;
    public const long OnHdd = 3;
    private const uint In = 0x10000;

    public static OsdMap Load()
    {
        var bytes = File.ReadAllBytes(RepositoryFolder.File("tests/assets/vectors/placement/osdmap.bin"));
        var map = new WireReader(bytes).Read<OsdMap>();
        var pool = map.Client.Pools[ByHost];
        return map with
        {
            Client = map.Client with
            {
                OsdStates = [.. map.Client.OsdStates.Select(static _ => (uint)(OsdState.Exists | OsdState.Up))],
                OsdWeights = [.. map.Client.OsdWeights.Select(static _ => In)],
                Pools = new Dictionary<long, PgPool>
                {
                    [ByHost] = pool,
                    [ByRack] = pool with { Type = PoolType.Erasure, Size = 6, MinSize = 4, CrushRule = 1, PgCount = 128, PgpCount = 128 },
                    [OnHdd] = pool with { CrushRule = 2, PgCount = 256, PgpCount = 256 },
                },
                PoolNames = new Dictionary<long, string> { [ByHost] = "by_host", [ByRack] = "by_rack", [OnHdd] = "on_hdd" },
                PoolMax = 3,
            },
        };
    }
}
