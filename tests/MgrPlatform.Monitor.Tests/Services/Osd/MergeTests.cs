using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class MergeTests
{
    private readonly OsdCluster _cluster = new(2);

    public MergeTests()
    {
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 8));
    }

    private PgPool Pool => _cluster.Map.Client.Pools[1];

    [Fact]
    public void Pg_num_drops_by_one_when_the_OSDs_report_ready_to_merge()
    {
        BeginMerge();
        var epoch = _cluster.Map.Epoch;

        var replies = Say(isReady: true);

        Assert.Equal((7u, 7u), (Pool.PgCount, Pool.PgCountPending));
        Assert.Equal(
            new PgMergeMeta(new PgId(1, 7), epoch + 1, 20, 21, new EVersion(5, 19), new EVersion(9, 18)), Pool.LastPgMerge);
        Assert.Equal(epoch + 1, Pool.LastForceOpResendPrenautilus);
        Assert.Contains(replies.OfType<MOSDMap>(), map => map.Newest == epoch + 1);
    }

    [Fact]
    public void A_merge_is_cancelled_when_the_PG_is_not_ready()
    {
        BeginMerge();

        Say(isReady: false);

        Assert.Equal((8u, 8u, PgMergeMeta.None), (Pool.PgCount, Pool.PgCountPending, Pool.LastPgMerge));
    }

    [Fact]
    public void A_ready_message_without_a_pending_merge_changes_nothing()
    {
        BeginMerge();
        Say(isReady: true);
        var epoch = _cluster.Map.Epoch;

        Assert.Empty(Say(isReady: true));
        Assert.Empty(Say(isReady: true, seed: 6)); // Nobody has asked for that one.

        Assert.Equal((epoch, 7u), (_cluster.Map.Epoch, Pool.PgCount));
    }

    [Fact]
    public void A_merge_removes_the_upmap_of_the_source_PG()
    {
        MakePgs();
        Set("pgp_num_actual", "4");
        _cluster.Service.Pending.NewPgUpmap[new PgId(1, 7)] = [1, 0];
        Set("pg_num_actual", "7");

        Say(isReady: true);

        Assert.DoesNotContain(new PgId(1, 7), _cluster.Map.Client.PgUpmap.Keys);
    }

    [Theory]
    [InlineData("7", -22, "specified pg_num 7 < pgp_num 8")]
    [InlineData("6", -22, "specified pg_num 6 < pgp_num 8")]
    public void PGs_that_are_not_colocated_are_not_merged(string count, int code, string refusal)
    {
        MakePgs();

        Assert.Equal((code, refusal), Set("pg_num_actual", count));
    }

    [Fact]
    public void Pg_num_cannot_change_while_the_initial_PGs_are_being_created()
    {
        var refusal = (-16, "cannot adjust pg_num while initial PGs are being created");
        Assert.Equal(refusal, Set("pg_num_actual", "9"));
        Assert.Equal(refusal, Set("pg_num_actual", "7"));
    }

    [Fact]
    public void A_merge_that_an_older_release_began_for_PGs_that_are_not_colocated_is_cancelled()
    {
        MakePgs();
        _cluster.Service.Pending.NewPools[1] = Pool with { PgCountPending = 7 };
        _cluster.Service.Propose();
        _cluster.Leader.Commit();

        Say(isReady: true);

        Assert.Equal((8u, 8u), (Pool.PgCount, Pool.PgCountPending));
    }

    private void BeginMerge()
    {
        MakePgs();
        Assert.Equal(0, Set("pgp_num_actual", "4").Code);
        Assert.Equal(0, Set("pg_num_actual", "7").Code);
        Assert.Equal((8u, 7u), (Pool.PgCount, Pool.PgCountPending));
    }

    private void MakePgs()
    {
        for (var seed = 0u; seed < 8; seed++)
        {
            _cluster.Leader.Send(_cluster.SessionOf(0), new MOSDPGCreated(0, new PgId(1, seed)));
        }
    }

    private IReadOnlyList<Message> Say(bool isReady, uint seed = 7) => _cluster.Leader.Send(
        _cluster.SessionOf(0),
        new MOSDPGReadyToMerge(
            _cluster.Map.Epoch, new PgId(1, seed), new EVersion(5, 19), new EVersion(9, 18), LastEpochStarted: 20, LastEpochClean: 21,
            isReady));

    private (int Code, string Status) Set(string variable, string value)
    {
        var reply = _cluster.Leader.Command("osd pool set", ("pool", "p"), ("var", variable), ("val", value));
        return (reply.Code, reply.Status);
    }
}
