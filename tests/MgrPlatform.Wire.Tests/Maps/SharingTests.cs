using System.Reflection;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Maps;

public sealed class SharingTests
{
    public static TheoryData<string> GroupProperties => [.. Settable<PgStat>()];

    public static TheoryData<string> OsdProperties => [.. Settable<OsdStat>()];

    [Theory]
    [MemberData(nameof(GroupProperties))]
    public void PG_stats_that_share_memory_with_an_earlier_report_keep_their_new_values(string name) =>
        KeepsWhatIsNew<PgStat>(Newest, name, ReadAfter);

    [Theory]
    [MemberData(nameof(OsdProperties))]
    public void OSD_stats_that_share_memory_with_an_earlier_report_keep_their_new_values(string name) =>
        KeepsWhatIsNew<OsdStat>(new OsdStat(), name, static (now, earlier) =>
        {
            now.Share(earlier);
            return now;
        });

    [Fact]
    public void Unchanged_PG_info_is_shared_between_reports()
    {
        var earlier = Again(Newest with { Up = [1, 2], Acting = [2, 1], Stats = ObjectStatSum.Of((ObjectStat.Objects, 3)) });
        var cache = new PgInfoCache();
        var first = Read(earlier, cache);

        var now = Read(earlier with { ReportedSequence = 7 }, cache);

        Assert.Same(first.Info, now.Info);
        Assert.Equal(7UL, now.ReportedSequence);
    }

    [Fact]
    public void Changing_shared_PG_stats_does_not_affect_other_copies()
    {
        var earlier = Again(Newest with { Created = 5 });
        var now = ReadAfter(earlier, earlier);

        var changed = now with { Created = 6 };

        Assert.Equal((5u, 5u, 6u), (earlier.Created, now.Created, changed.Created));
        Assert.Equal(0u, new PgStat().Created);
    }

    private static PgStat Newest => new() { StructVersion = PgStat.TentacleVersion };

    private static PgStat ReadAfter(PgStat now, PgStat earlier)
    {
        var cache = new PgInfoCache();
        Read(earlier, cache);
        return Read(now, cache);
    }

    private static PgStat Read(PgStat stat, PgInfoCache cache)
    {
        var buffer = new PgStatsBuffer();
        var report = new MPGStats { PgStats = new Dictionary<PgId, PgStat> { [new PgId(1, 0)] = stat } };
        buffer.Read(MessageCodec.EncodeFront(report), MPGStats.KindOf.Version, cache);
        return new PgStat(buffer.Pgs[0].Info, buffer.Pgs[0].Counters);
    }

    private static IEnumerable<string> Settable<T>() => typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance)
        .Where(static property => property.CanWrite && property.Name != nameof(PgStat.StructVersion))
        .Select(static property => property.Name);

    /// <summary>Both ways, by the bytes: with the property set in the newer one, and in the earlier one.</summary>
    private static void KeepsWhatIsNew<T>(T plain, string name, Func<T, T, T> share)
        where T : class, IWireType<T>
    {
        var changed = Again(plain);
        var property = typeof(T).GetProperty(name)!;
        property.SetValue(changed, Other(property.PropertyType));
        Assert.NotEqual(Bytes(plain), Bytes(changed));

        foreach (var (now, earlier) in (ReadOnlySpan<(T, T)>)[(Again(changed), Again(plain)), (Again(plain), Again(changed))])
        {
            var before = Bytes(now);
            Assert.Equal(before, Bytes(share(now, earlier)));
        }
    }

    private static object Other(Type type) => type switch
    {
        _ when type == typeof(bool) => true,
        _ when type == typeof(UTime) => new UTime(5, 6),
        _ when type == typeof(EVersion) => new EVersion(5, 6),
        _ when type == typeof(PgId) => new PgId(5, 6),
        _ when type == typeof(PgState) => PgState.Active,
        _ when type == typeof(ObjectStatSum) => ObjectStatSum.Of((ObjectStat.Bytes, 5)),
        _ when type == typeof(ScrubSchedule) => ScrubSchedule.Unknown with { DurationSeconds = 5 },
        _ when type == typeof(StoreStatfs) => StoreStatfs.Zero with { Total = 5 },
        _ when type == typeof(ObjectStorePerformance) => new ObjectStorePerformance(1, 5_000_000, 6_000_000),
        _ when type == typeof(IReadOnlyList<int>) => new[] { 5 },
        _ when type == typeof(IReadOnlyList<SnapInterval>) => new[] { new SnapInterval(5, 6) },
        _ when type == typeof(IReadOnlyList<PgShard>) => new[] { new PgShard(5, 6) },
        _ when type == typeof(IReadOnlyList<PgLocation>) => new[] { new PgLocation([new PgShard(5, 6)], 7) },
        _ when type == typeof(IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>>) =>
            new Dictionary<int, IReadOnlyDictionary<string, string>> { [5] = new Dictionary<string, string> { ["a"] = "b" } },
        _ when type == typeof(OsdPings) => OsdPings.Of([new OsdPing(5, 6, default, default)]),
        _ => Convert.ChangeType(5, type, System.Globalization.CultureInfo.InvariantCulture),
    };

    private static T Again<T>(T value)
        where T : IWireType<T>
    {
        var reader = new WireReader(Bytes(value));
        return T.Decode(ref reader);
    }

    private static byte[] Bytes<T>(T value)
        where T : IWireType<T>
    {
        var writer = new WireWriter();
        value.Encode(writer);
        return writer.ToArray();
    }
}
