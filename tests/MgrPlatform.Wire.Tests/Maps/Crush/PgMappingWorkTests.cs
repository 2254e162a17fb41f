using MgrPlatform.Tests;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Maps.Crush;

/// <summary>How much work a mapping takes, and that the work which is saved changes no result.</summary>
public sealed class PgMappingWorkTests
{
    private const uint Full = 0x10000;
    private const long PoolId = 1;

    public static TheoryData<string> Maps => [.. Vectors.Names("crush", "*.bin")];

    [Theory]
    [MemberData(nameof(Maps))]
    public void Mapping_a_PG_allocates_nothing(string file)
    {
        foreach (var map in OnePoolPerRule(file, pgs: 256))
        {
            var pgs = new PgMapper(Reweighted(map, 3, 0)).OpenPool(PoolId);
            ReadAll(pgs); // The buffers grow to their size.

            var before = Allocations.OfThisThread();
            ReadAll(pgs);

            Assert.Equal(0, (Allocations.OfThisThread() - before) / pgs.Count);
        }
    }

    [Theory]
    [MemberData(nameof(Maps))]
    public void An_updated_mapping_equals_a_fresh_one(string file)
    {
        var random = new Random(41);
        foreach (var first in OnePoolPerRule(file, pgs: 48))
        {
            var mapper = new PgMapper(first);
            for (var epoch = 0; epoch < 24; epoch++)
            {
                mapper = new PgMapper(Changed(mapper.OsdMap, random), mapper);
                if (random.Next(5) > 0) // Some epochs are never computed.
                {
                    mapper.ComputeAll();
                }

                AssertEqualsFresh(mapper);
            }
        }
    }

    [Fact]
    public void CRUSH_runs_again_only_for_PGs_that_a_change_can_move()
    {
        var map = OnePoolPerRule("crush/straw2.bin", pgs: 5000).First();
        var first = Computed(map, null);
        var onOsd = Enumerable.Range(0, 5000).Count(seed => first.Map(new PgId(PoolId, (uint)seed)).Up.Contains(7));

        var down = Computed(WithState(map, 7, OsdState.Exists), first);
        var decodedAgain = Computed(With(map, map.Client with { Crush = Vectors.Read<CrushMap>(Vectors.Bytes("crush/straw2.bin")) }), down);
        var markedOut = Computed(Reweighted(map, 7, 0), decodedAgain);
        var markedIn = Computed(map, markedOut);
        var split = Computed(WithPool(map, map.Client.Pools[PoolId] with { PgCount = 5100, PgpCount = 5050 }), markedIn);

        Assert.InRange(onOsd, 1, 1000);
        PgMapper[] epochs = [first, down, decodedAgain, markedOut, markedIn, split];
        Assert.Equal([5000, 0, 0, onOsd, onOsd, 50], epochs.Select(static mapper => mapper.ComputedPgs));
        AssertEqualsFresh(split);
    }

    private static PgMapper Computed(OsdMap map, PgMapper? previous)
    {
        var mapper = new PgMapper(map, previous);
        mapper.ComputeAll();
        return mapper;
    }

    private static void ReadAll(PgCursor pgs)
    {
        for (var seed = 0u; seed < pgs.Count; seed++)
        {
            pgs.MoveTo(seed);
        }
    }

    private static void AssertEqualsFresh(PgMapper mapper)
    {
        var fresh = new PgMapper(mapper.OsdMap).OpenPool(PoolId);
        var updated = mapper.OpenPool(PoolId);
        for (var seed = 0u; seed < fresh.Count; seed++)
        {
            fresh.MoveTo(seed);
            updated.MoveTo(seed);
            Assert.Equal(fresh.Crush, updated.Crush);
            Assert.Equal(fresh.Up, updated.Up);
        }
    }

    private static OsdMap Changed(OsdMap map, Random random)
    {
        var pool = map.Client.Pools[PoolId];
        var osd = random.Next(map.Client.MaxOsd);
        return random.Next(10) switch
        {
            0 => WithPool(map, pool with { PgCount = (uint)random.Next(40, 64), PgpCount = (uint)random.Next(20, 41) }),
            1 => WithPool(map, pool with { Size = (byte)random.Next(2, 6), Flags = pool.Flags ^ PoolFlags.HashPsPool }),
            2 => With(map, map.Client with { Crush = WithReversedBucket(map.Client.Crush!, random) }),
            3 => WithState(map, osd, random.Next(2) == 0 ? OsdState.None : OsdState.Exists),
            4 => With(map, map.Client with { OsdWeights = [.. map.Client.OsdWeights.Select(static weight => weight > 0 ? weight : Full)] }),
            5 or 6 => Reweighted(map, osd, (uint)random.Next((int)Full)),
            _ => Reweighted(map, osd, 0),
        };
    }

    private static CrushMap WithReversedBucket(CrushMap crush, Random random)
    {
        CrushBucket?[] buckets = [.. crush.Buckets];
        var slot = random.Next(buckets.Length);
        buckets[slot] = buckets[slot] is { } bucket ? bucket with { Items = [.. bucket.Items.Reverse()] } : null;
        return crush with { Buckets = buckets };
    }

    private static IEnumerable<OsdMap> OnePoolPerRule(string file, uint pgs)
    {
        var crush = Vectors.Read<CrushMap>(Vectors.Bytes(file));
        var client = new OsdMapClientPart
        {
            Crush = crush,
            MaxOsd = crush.MaxDevices,
            OsdStates = [.. Enumerable.Repeat((uint)(OsdState.Exists | OsdState.Up), crush.MaxDevices)],
            OsdWeights = [.. Enumerable.Repeat(Full, crush.MaxDevices)],
        };
        foreach (var rule in crush.Rules.OfType<CrushRule>())
        {
            var pool = new PgPool
            {
                Type = rule.PoolType, Size = 3, CrushRule = rule.Ruleset, PgCount = pgs, PgpCount = pgs, Flags = PoolFlags.HashPsPool,
            };
            yield return WithPool(new OsdMap(client, new OsdMapDaemonPart(), 0), pool);
        }
    }

    private static OsdMap With(OsdMap map, OsdMapClientPart client) => map with { Client = client };

    private static OsdMap WithPool(OsdMap map, PgPool pool) =>
        With(map, map.Client with { Pools = new Dictionary<long, PgPool> { [PoolId] = pool } });

    private static OsdMap Reweighted(OsdMap map, int osd, uint weight) =>
        With(map, map.Client with { OsdWeights = [.. map.Client.OsdWeights.Select((old, at) => at == osd ? weight : old)] });

    private static OsdMap WithState(OsdMap map, int osd, OsdState state) =>
        With(map, map.Client with { OsdStates = [.. map.Client.OsdStates.Select((old, at) => at == osd ? (uint)state : old)] });
}
