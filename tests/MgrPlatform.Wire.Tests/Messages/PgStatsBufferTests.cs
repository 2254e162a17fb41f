using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Messages;

/// <summary>Counts the PGs that a report decodes in full.</summary>
public sealed class PgStatsBufferTests
{
    private readonly PgStatsBuffer _buffer = new();
    private readonly PgInfoCache _cache = new();

    [Theory]
    [InlineData(PgStat.PacificVersion)]
    [InlineData(PgStat.SnapTrimVersion)]
    [InlineData(PgStat.ReefVersion)]
    [InlineData(PgStat.TentacleVersion)]
    public void Client_IO_decodes_no_PG_info(byte version)
    {
        Assert.Equal(100, Read(Pgs(Enumerable.Range(0, 100), round: 1, version)));
        Assert.Equal(0, Read(Pgs(Enumerable.Range(0, 100), round: 2, version)));
    }

    [Fact]
    public void Only_PGs_that_are_new_or_have_changed_are_decoded()
    {
        Read(Pgs([1, 2, 4, 5, 6], round: 1));
        var next = Pgs([0, 2, 3, 5, 6], round: 2);
        next[new PgId(1, 5)] = next[new PgId(1, 5)] with { State = PgState.Active | PgState.Scrubbing };

        Assert.Equal(3, Read(next));
        Assert.Equal(0, Read(next));
    }

    [Fact]
    public void Reports_in_any_order_are_decoded_correctly()
    {
        var random = new Random(1);
        var seeds = Enumerable.Range(0, 20).ToArray();
        for (uint round = 1; round < 50; round++)
        {
            random.Shuffle(seeds);
            Read(Pgs(seeds[..random.Next(seeds.Length)], round));
        }
    }

    [Fact]
    public void A_malformed_report_leaves_the_cache_as_it_was()
    {
        Read(Pgs([1, 2, 3], round: 1));
        var other = MessageCodec.EncodeFront(new MPGStats { PgStats = Pgs([4, 5, 6], round: 2) });

        Assert.Throws<WireFormatException>(() => _buffer.Read(other.AsSpan(..^20), MPGStats.KindOf.Version, _cache));

        Assert.Equal(0, Read(Pgs([1, 2, 3], round: 3)));
    }

    [Fact]
    public void The_cache_is_bounded()
    {
        var pgs = Pgs(Enumerable.Range(0, PgInfoCache.Capacity + 5), round: 1);
        Read(pgs);

        Assert.Equal(5, Read(pgs));
    }

    [Theory]
    [InlineData(PgStat.PacificVersion)]
    [InlineData(PgStat.ScrubScheduleVersion)]
    [InlineData(PgStat.SnapTrimVersion)]
    [InlineData(PgStat.ReefVersion)]
    [InlineData(PgStat.TentacleVersion)]
    public void An_image_that_is_encoded_from_the_parts_of_its_PGs_has_the_same_bytes(byte version)
    {
        var pgs = Pgs([1, 2, 3], round: 1, version);
        var image = new PgMapImage { MapVersion = 7, Pgs = pgs };
        var infos = pgs.ToDictionary(static pg => pg.Key, static pg => pg.Value.Info);

        var encoded = image.EncodeWith(infos, id => pgs[id].ToCounters(), static length => new byte[length]);

        Assert.Equal(WireWriter.Encode(image), encoded.ToArray());
    }

    private static Dictionary<PgId, PgStat> Pgs(IEnumerable<int> seeds, uint round, byte version = PgStat.TentacleVersion)
    {
        return seeds.ToDictionary(static seed => new PgId(1, (uint)seed), seed => new PgStat
        {
            StructVersion = version,
            State = PgState.Active,
            Up = [seed, seed + 1],
            Acting = [seed],
            ActingPrimary = seed,
            BlockedBy = [seed + 2],
            PurgedSnaps = [new SnapInterval(1, 2)],
            AvailableNoMissing = [new PgShard(seed, 0)],
            ObjectLocations = [new PgLocation([new PgShard(seed, 0), new PgShard(seed + 1, 1)], 5)],
            Version = new EVersion(round, round),
            LogStart = new EVersion(round + 1, round),
            OndiskLogStart = new EVersion(round + 2, round),
            ReportedEpoch = round,
            ReportedSequence = round,
            LogSize = round,
            OndiskLogSize = round,
            LogDupsSize = round,
            LastFresh = new UTime(round, 0),
            LastActive = new UTime(round, 1),
            LastClean = new UTime(round, 2),
            LastUnstale = new UTime(round, 3),
            LastUndegraded = new UTime(round, 4),
            LastFullsized = new UTime(round, 5),
            LastPeered = new UTime(round, 6),
            Stats = ObjectStatSum.Of((ObjectStat.Objects, round)),
        });
    }

    /// <summary>Also checks that the buffer has exactly what was sent.</summary>
    private int Read(Dictionary<PgId, PgStat> pgs)
    {
        _buffer.Read(MessageCodec.EncodeFront(new MPGStats { PgStats = pgs }), MPGStats.KindOf.Version, _cache);
        Assert.Equal(pgs.Count, _buffer.Pgs.Length);
        foreach (var (id, primary, info, counters) in _buffer.Pgs)
        {
            Assert.Equal(pgs[id].ActingPrimary, primary);
            Assert.True(WireWriter.Encode(pgs[id]).SequenceEqual(WireWriter.Encode(new PgStat(info, counters))), $"PG {id}");
        }

        return _buffer.DecodedInfos;
    }
}
