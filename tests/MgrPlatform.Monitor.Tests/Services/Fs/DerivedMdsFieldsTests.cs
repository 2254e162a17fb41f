using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Fs;

public sealed class DerivedMdsFieldsTests : MdsScenario
{
    private static readonly CompatSet WithQuiesce = MdsCompat.Merge(
        MdsCompat.NewFilesystem,
        CompatSet.Empty with
        {
            Incompatible = new CompatFeatures(1 << 12, new SortedDictionary<ulong, string> { [12] = "quiesce subvolumes" }),
        });

    [Fact]
    public void The_active_daemon_with_the_lowest_rank_leads_the_quiesce_database()
    {
        Boot(11, "m", compat: WithQuiesce);
        Boot(12, "n", port: 6810, compat: WithQuiesce);
        Boot(13, "o", port: 6820, compat: WithQuiesce);
        MakeFilesystem();
        Set("max_mds", "2");
        AssertQuiesceDatabase(0, []);

        Beacon(11, MdsState.Active);
        Pass(1);
        Beacon(12, MdsState.Active);
        AssertQuiesceDatabase(11, [11, 12]);

        Leader.Command("mds fail", ("role_or_gid", "m"));
        AssertQuiesceDatabase(12, [12]);

        Pass(1);
        Beacon(13, MdsState.Reconnect);
        Beacon(13, MdsState.Rejoin);
        Beacon(13, MdsState.Active);
        AssertQuiesceDatabase(13, [12, 13]);
    }

    [Fact]
    public void An_upgrade_adds_the_fields_in_one_epoch()
    {
        Boot(11, "m");
        MakeFilesystem();
        Beacon(11, MdsState.Active);
        var epoch = Map.Epoch;
        Assert.Equal((FsMap.PacificVersion, MdsMap.PacificVersion), (Map.StructVersion, Fs.StructVersion));

        Leader.Service<FsMapService>().Context.Release = Release.Tentacle;
        Pass(3, 11);

        AssertQuiesceDatabase(11, [11]);
        Assert.Equal((epoch + 1, 65536ul, "-1"), (Fs.Epoch, Fs.MaxXattrSize, Fs.BalanceRankMask));
    }

    [Fact]
    public void An_epoch_has_the_time_of_its_change()
    {
        MakeFilesystem();
        var context = Leader.Service<FsMapService>().Context;
        context.Release = Release.Tentacle;
        Pass(10);
        var before = context.Now.ToDateTimeOffset();

        Set("max_mds", "2");

        Assert.InRange(Map.BirthTime.ToDateTimeOffset(), before, context.Now.ToDateTimeOffset());
        Assert.InRange(Fs.Modified.ToDateTimeOffset(), before, context.Now.ToDateTimeOffset());
    }

    [Theory]
    [InlineData(1000ul, "-1")]
    [InlineData(65536ul, "0x3")]
    public void A_setting_of_a_later_release_gets_an_encoding_that_holds_it(ulong size, string mask)
    {
        var map = DerivedMdsFields.Update(new MdsMap { MaxXattrSize = size, BalanceRankMask = mask }, Release.Reef);

        var decoded = new WireReader(WireWriter.Encode(map)).Read<MdsMap>();
        Assert.Equal((size, mask), (decoded.MaxXattrSize, decoded.BalanceRankMask));
    }

    private void AssertQuiesceDatabase(ulong leader, ulong[] members)
    {
        Assert.Equal(leader, Fs.QuiesceDbLeader);
        Assert.Equal(members, Fs.QuiesceDbMembers);
    }
}
