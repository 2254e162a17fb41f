using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Pools that are not made, or not removed, because somebody would miss their data or wait for ever.</summary>
public sealed class PoolMakingTests
{
    private const int Permission = -1;
    private const int NotFound = -2;
    private const int Busy = -16;
    private const int Invalid = -22;

    [Theory]
    [InlineData("yes_i_really_really_mean_it")]
    [InlineData("yes_i_really_really_mean_it_not_faking")]
    public void Deleting_a_pool_needs_its_name_twice_and_either_confirmation_flag(string flag)
    {
        var cluster = new OsdCluster(3, new OsdMapOptions { AllowPoolDelete = true });
        Make(cluster, "p");

        Assert.Equal(Permission, cluster.Leader.Command("osd pool delete", ("pool", "p"), (flag, true)).Code);
        Assert.Equal(Permission, cluster.Leader.Command("osd pool delete", ("pool", "p"), ("pool2", "q"), (flag, true)).Code);
        Assert.Equal(Permission, cluster.Leader.Command("osd pool delete", ("pool", "p"), ("pool2", "p")).Code);
        Assert.Single(cluster.Map.Client.Pools);
        Assert.Equal(0, cluster.Leader.Command("osd pool delete", ("pool", "p"), ("pool2", "p"), (flag, true)).Code);
        Assert.Empty(cluster.Map.Client.Pools);
    }

    [Fact]
    public void Creating_an_existing_pool_succeeds_only_with_the_same_type()
    {
        var cluster = new OsdCluster(4);
        Make(cluster, "w");
        Make(cluster, "e", ("pool_type", "erasure"));

        Assert.Equal(0, Make(cluster, "w", ("pool_type", "replicated")));
        Assert.Equal(0, Make(cluster, "e", ("pool_type", "erasure")));
        Assert.Equal(Invalid, Make(cluster, "w", ("pool_type", "erasure")));
        Assert.Equal(Invalid, Make(cluster, "e"));
    }

    [Theory]
    [InlineData("0", 0, 0)]
    [InlineData("5000", 0, 5000)]
    [InlineData("-5", Invalid, 0)]
    [InlineData("many", Invalid, 0)]
    public void The_argument_after_the_rule_of_a_replicated_pool_is_the_expected_object_count(string word, int code, int objects)
    {
        var cluster = new OsdCluster(3);

        // As Ceph's CLI sends "osd pool create p 8 8 replicated replicated_rule 5000".
        Assert.Equal(code, Make(cluster, "p", ("pgp_num", 8), ("erasure_code_profile", "replicated_rule"), ("rule", word)));

        if (code == 0)
        {
            Assert.Equal((ulong)objects, cluster.Map.Client.Pools[1].ExpectedObjects);
        }
    }

    [Fact]
    public void A_rule_must_match_the_type_and_size_of_a_new_pool()
    {
        var cluster = new OsdCluster(6);
        Make(cluster, "four", ("pool_type", "erasure"));
        Profile(cluster, "wide", "k=4", "m=2");

        Assert.Equal(Invalid, Make(cluster, "p", ("rule", "erasure-code")));
        Assert.Equal(Invalid, Make(cluster, "p", ("pool_type", "erasure"), ("rule", "replicated_rule")));
        Assert.Equal(Invalid, Make(cluster, "p", ("pool_type", "erasure"), ("erasure_code_profile", "wide"), ("rule", "erasure-code")));
        Assert.Equal(NotFound, Make(cluster, "p", ("rule", "nosuch")));
        Assert.Single(cluster.Map.Client.Pools);
    }

    [Fact]
    public void A_new_pool_cannot_exceed_the_PG_limit_per_OSD()
    {
        var cluster = new OsdCluster(3);

        Assert.Equal(-34, cluster.Leader.Command("osd pool create", ("pool", "big"), ("pg_num", 1024)).Code);
        Assert.Empty(cluster.Map.Client.Pools);
    }

    [Fact]
    public void A_pool_that_is_refused_leaves_no_rule_behind()
    {
        var cluster = new OsdCluster(3);
        Profile(cluster, "tiny", "plugin=shec", "k=1", "m=1", "c=1");

        Assert.Equal(Invalid, Make(cluster, "p", ("pool_type", "erasure"), ("erasure_code_profile", "tiny")));
        Make(cluster, "other");

        Assert.Equal(["replicated_rule"], cluster.Map.Client.Crush!.RuleNames.Values);
    }

    [Fact]
    public void A_profile_in_use_cannot_change_its_erasure_code_even_with_force()
    {
        var cluster = new OsdCluster(4);
        Profile(cluster, "e", "k=2", "m=2");
        Make(cluster, "p", ("pool_type", "erasure"), ("erasure_code_profile", "e"));

        Assert.Equal(0, Profile(cluster, "e", "k=2", "m=2"));
        Assert.Equal(Permission, Profile(cluster, "e", "k=2", "m=1"));
        Assert.Equal(Busy, Force(cluster, "e", "k=2", "m=1"));
        Assert.Equal(Busy, Force(cluster, "e", "k=2", "m=2", "technique=cauchy_good"));
        Assert.Equal("reed_sol_van", cluster.Map.Client.ErasureCodeProfiles["e"]["technique"]);
        Assert.Equal(0, Force(cluster, "e", "k=2", "m=2", "crush-failure-domain=osd"));
        Assert.Equal("osd", cluster.Map.Client.ErasureCodeProfiles["e"]["crush-failure-domain"]);
    }

    [Fact]
    public void A_bad_profile_that_an_older_release_stored_makes_no_pool_and_can_be_replaced()
    {
        var cluster = new OsdCluster(3);
        Store(cluster, "typo", new() { ["k"] = "2", ["m"] = "1", ["plugin"] = "jersure" });

        var refused = cluster.Leader.Command(
            "osd pool create", ("pool", "p"), ("pool_type", "erasure"), ("erasure_code_profile", "typo"));

        Assert.Equal(-5, refused.Code);
        Assert.Contains("jerasure", refused.Status, StringComparison.Ordinal);
        Assert.Empty(cluster.Map.Client.Pools);
        Assert.Equal(0, Force(cluster, "typo", "k=2", "m=1"));
        Assert.Equal(0, Make(cluster, "p", ("pool_type", "erasure"), ("erasure_code_profile", "typo")));
    }

    private static void Store(OsdCluster cluster, string name, OrderedDictionary<string, string> profile)
    {
        cluster.Service.Pending.NewProfiles[name] = profile;
        cluster.Service.Propose();
        cluster.Leader.Commit();
    }

    private static int Make(OsdCluster cluster, string pool, params (string Name, object Value)[] more) =>
        cluster.Leader.Command("osd pool create", [("pool", pool), ("pg_num", 8), .. more]).Code;

    private static int Profile(OsdCluster cluster, string name, params string[] words) =>
        cluster.Leader.Command("osd erasure-code-profile set", ("name", name), ("profile", words)).Code;

    private static int Force(OsdCluster cluster, string name, params string[] words) =>
        cluster.Leader.Command("osd erasure-code-profile set", ("name", name), ("profile", words), ("force", true)).Code;
}
