using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Every setting of a pool, with what a monitor of 16.2.15 answered to the same words in the same order.</summary>
public sealed class PoolSettingsTests
{
    // It takes these, but what OSDs or the autoscaler make of them costs data or service.
    private static readonly HashSet<string> TakenByCeph =
    [
        "compression_max_blob_size -5", "fingerprint_algorithm x", "target_size_bytes -1", "pg_num_min -5", "scrub_min_interval nan",
        "scrub_min_interval inf", "read_lease_interval -5", "dedup_chunk_algorithm x",
    ];

    [Fact]
    public void A_setting_is_refused_where_a_real_monitor_refuses_it()
    {
        var cluster = new OsdCluster(0, new OsdMapOptions { PoolDefaultSize = 2, AllowPoolSizeOne = true });
        cluster.Leader.Command(
            "osd erasure-code-profile set", ("name", "k2m1"), ("profile", new[] { "k=2", "m=1", "crush-failure-domain=osd" }));
        cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 8));
        cluster.Leader.Command("osd pool create", ("pool", "q"), ("pg_num", 8));
        cluster.Leader.Command(
            "osd pool create", ("pool", "ec"), ("pg_num", 8), ("pool_type", "erasure"), ("erasure_code_profile", "k2m1"));
        List<string> wrong = [];
        foreach (var line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "commands/pool-settings.tsv")))
        {
            var words = line.Split('\t');
            var (code, pool, variable, value, sure, status) = (int.Parse(words[0]), words[1], words[2], words[3], words[4], words[5]);
            var reply = cluster.Leader.Command(
                "osd pool set", ("pool", pool), ("var", variable), ("val", value), ("yes_i_really_mean_it", sure.Length > 0));
            if (TakenByCeph.Contains($"{variable} {value}"))
            {
                code = -22;
                status = "";
            }

            // "unset" takes away any option here.
            var isSame = reply.Code == code || (reply.Code == 0 && value == "unset");
            var saysSame = code != 0 || reply.Status == status || value == "unset";
            if (!isSame || !saysSame || (reply.Code != 0 && reply.Status.Length == 0))
            {
                wrong.Add($"{line}\n    here: {reply.Code} {reply.Status}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Theory]
    [InlineData("min_size", "1", "pool min_size must be between 2 and size, which is set to 3")]
    [InlineData("allow_ec_overwrites", "false", "ec overwrites cannot be disabled once enabled")]
    public void Settings_that_would_make_an_erasure_coded_pool_unreadable_are_refused(string variable, string value, string refusal)
    {
        var cluster = new OsdCluster(3);
        cluster.Leader.Command(
            "osd erasure-code-profile set", ("name", "k2m1"), ("profile", new[] { "k=2", "m=1", "crush-failure-domain=osd" }));
        cluster.Leader.Command(
            "osd pool create", ("pool", "ec"), ("pg_num", 8), ("pool_type", "erasure"), ("erasure_code_profile", "k2m1"));
        cluster.Leader.Command("osd pool set", ("pool", "ec"), ("var", "allow_ec_overwrites"), ("val", "true"));

        var reply = cluster.Leader.Command("osd pool set", ("pool", "ec"), ("var", variable), ("val", value));

        Assert.Equal((-22, refusal), (reply.Code, reply.Status));
    }
}
