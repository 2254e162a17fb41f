using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Creates the first OSD map of a cluster, as ceph-mon does: no OSDs, no pools, one empty root and one rule.</summary>
internal static class FirstOsdMap
{
    private const int FirstEpoch = 1;
    private const int RootType = 11;
    private const int BucketSlots = 8;
    private const int DefaultRoot = -1;
    private const byte MinPoolSize = 1;
    private const byte MaxPoolSize = 10;

    private static readonly string[] Types =
        ["osd", "host", "chassis", "rack", "row", "pdu", "pod", "room", "datacenter", "zone", "region", "root"];

    public static OsdMap Make(Guid fsid, UTime now, OsdMapOptions options) => new(
        new OsdMapClientPart
        {
            Fsid = fsid,
            Epoch = FirstEpoch,
            Created = now,
            Modified = now,
            Flags = OsdMapFlags.SortBitwise | OsdMapFlags.RecoveryDeletes | OsdMapFlags.PurgedSnapDirs | OsdMapFlags.PgLogHardLimit,
            Crush = MakeCrush(options.ChooseLeafType),
            CrushVersion = 1,
            ErasureCodeProfiles = new SortedDictionary<string, OrderedDictionary<string, string>>(StringComparer.Ordinal)
            {
                ["default"] = new(ErasureCodeProfile.DefaultParameters(options)),
            },
        },
        new OsdMapDaemonPart
        {
            NearFullRatio = Ratio(options.Config.Get(MonitorKeys.NearFullRatio)),
            FullRatio = Ratio(options.Config.Get(MonitorKeys.FullRatio)),
            BackfillFullRatio = Ratio(options.Config.Get(MonitorKeys.BackfillFullRatio)),
            RequireMinCompatClient = OsdReleases.Find(options.Config.Get(MonitorKeys.MinCompatClient)) ?? Release.Luminous,
            RequireOsdRelease = options.RequireOsdRelease,
        },
        0);

    // As in Ceph, a number above 1 is a percentage.
    private static float Ratio(double value) => (float)(value > 1 ? value / 100 : value);

    private static CrushMap MakeCrush(int chooseLeafType)
    {
        var types = new SortedDictionary<int, string>();
        for (var type = 0; type < Types.Length; type++)
        {
            types[type] = Types[type];
        }

        var buckets = new CrushBucket?[BucketSlots];
        buckets[0] = new CrushBucket(DefaultRoot, RootType, CrushAlgorithm.Straw2, 0, 0, [], [], []);
        var choose = chooseLeafType > 0 ? CrushOperation.ChooseLeafFirst : CrushOperation.ChooseFirst;
        return new CrushMap
        {
            Buckets = buckets,
            Rules =
            [
                new CrushRule(
                    0,
                    (byte)PoolType.Replicated,
                    MinPoolSize,
                    MaxPoolSize,
                    [
                        new CrushStep(CrushOperation.Take, DefaultRoot, 0),
                        new CrushStep(choose, 0, chooseLeafType),
                        new CrushStep(CrushOperation.Emit, 0, 0),
                    ]),
            ],
            TypeNames = types,
            ItemNames = new SortedDictionary<int, string> { [DefaultRoot] = "default" },
            RuleNames = new SortedDictionary<int, string> { [0] = "replicated_rule" },
        };
    }
}
