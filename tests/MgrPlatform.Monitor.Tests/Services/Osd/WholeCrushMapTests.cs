using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary><c>osd setcrushmap</c>: OSDs and clients believe a map at once, so it must be right before.</summary>
public sealed class WholeCrushMapTests
{
    private readonly TestClient _client = new TestQuorum(1).Start().Connect("a");

    public WholeCrushMapTests()
    {
        for (var osd = 0; osd < 3; osd++)
        {
            Run(new { prefix = "osd new", uuid = Guid.NewGuid().ToString() });
            Run(new { prefix = "osd crush add", id = osd, weight = 1.0, args = new[] { $"host=h{osd}", "root=default" } });
        }

        Run(new { prefix = "osd pool create", pool = "p", pg_num = 8, size = 3 });
    }

    private int Version
    {
        get
        {
            var dump = _client.Run(new { prefix = "osd dump", format = "json" }).Output;
            return System.Text.Json.JsonElement.Parse(dump).GetProperty("crush_version").GetInt32();
        }
    }

    [Theory]
    [InlineData("osd setcrushmap")]
    [InlineData("osd crush set")]
    public void Setting_a_CRUSH_map_with_the_current_prior_version_succeeds_and_is_idempotent(string prefix)
    {
        var version = Version;
        var map = Current() with { Tunables = CrushTunables.Jewel with { ChooseTotalTries = 100 } };

        Assert.Equal((0, $"{version + 1}"), Set(prefix, map, version));
        Assert.Equal(100u, Current().Tunables.ChooseTotalTries);
        Assert.Equal((0, $"{version + 1}"), Set(prefix, map, version)); // An answer may be lost.
    }

    [Fact]
    public void Multi_step_retry_is_refused_in_a_map_and_by_a_profile()
    {
        var map = Current();
        string[] profile = ["crush-osds-per-failure-domain=2"];
        Run(new { prefix = "osd erasure-code-profile set", name = "wide", profile });

        Refuse(
            "mgrp monitors do not support MSR",
            map with { Rules = [.. map.Rules, new CrushRule(1, CrushRule.MsrIndependent, 1, 100, [])] });
        Assert.Equal(-95, _client.Run(new { prefix = "osd crush rule create-erasure", name = "wide", profile = "wide" }).Code);
    }

    [Fact]
    public void Setting_a_CRUSH_map_with_a_stale_prior_version_is_refused()
    {
        var version = Version;
        var old = Current();
        Run(new { prefix = "osd crush rule create-simple", name = "later", root = "default", type = "osd" });

        var (code, status) = Set("osd setcrushmap", old, version);

        Assert.Equal(-1, code);
        Assert.StartsWith($"prior_version {version} != crush version {version + 1}", status, StringComparison.Ordinal);
        Assert.Contains("later", Current().RuleNames.Values);
    }

    [Fact]
    public void A_map_that_would_leave_a_pool_without_osds_is_refused_with_the_reason()
    {
        var map = Current();
        var rule = map.Rules[0]!;
        var version = Version;

        Refuse("pool 1 references crush_rule 0 but it is not present", map with { Rules = [null, rule with { Ruleset = 1 }] });
        Refuse("pool 1 references crush_rule 0 but it is not present", map with { Rules = [] });
        Refuse("pool 1 type does not match rule 0", map with { Rules = [rule with { Type = 3 }] });
        Refuse(
            "pool 1 size 3 does not fall within rule 0 min_size 1 and max_size 2", map with { Rules = [rule with { MaxSize = 2 }] });
        Refuse("crush smoke test failed: rule 0 finds 0 OSDs", map with { Rules = [rule with { Steps = [] }] });
        Refuse("osd.9 is in the new CRUSH map but does not exist", map with { Buckets = [.. map.Buckets.Select(AddStranger)] });
        Refuse("Failed to parse crushmap: End of buffer", null);
        Assert.Equal(version, Version);
    }

    [Fact]
    public void Weights_that_would_overflow_are_refused()
    {
        foreach (var prefix in (string[])["osd crush reweight", "osd crush reweight-subtree", "osd crush set", "osd crush add"])
        {
            var (code, status, _) = _client.Run(new
            {
                prefix, id = 0, name = prefix.EndsWith("subtree", StringComparison.Ordinal) ? "h0" : "osd.0", weight = 99999999.0,
                args = new[] { "host=h0" },
            });
            Assert.Equal(-75, code);
            Assert.StartsWith("(75) Value too large for defined data type", status, StringComparison.Ordinal);
        }

        Run(new { prefix = "osd crush reweight", name = "osd.0", weight = 30000.0 });
        Run(new { prefix = "osd crush reweight", name = "osd.1", weight = 30000.0 });
        Assert.Equal(-75, _client.Run(new { prefix = "osd crush reweight", name = "osd.2", weight = 30000.0 }).Code);
        Assert.Equal(60001u << 16, Current().Buckets[0]!.Weight);
    }

    [Theory]
    [InlineData("h0~ssd")]
    [InlineData("my host")]
    [InlineData("")]
    public void An_invalid_bucket_name_is_refused(string name)
    {
        var map = WireWriter.Encode(Current());

        Assert.Equal(-22, _client.Run(new { prefix = "osd crush add-bucket", name, type = "host" }).Code);
        Assert.Equal(-22, _client.Run(new { prefix = "osd crush rename-bucket", srcname = "h0", dstname = name }).Code);
        Assert.Equal(-22, _client.Run(new { prefix = "osd crush move", name = "osd.0", args = new[] { $"host={name}" } }).Code);

        Assert.Equal(map, WireWriter.Encode(Current()));
    }

    private static CrushBucket? AddStranger(CrushBucket? bucket) => bucket is { Type: 1 }
        ? bucket with { Items = [.. bucket.Items, 9], Weights = [.. bucket.Weights, 0x10000] }
        : bucket;

    private CrushMap Current()
    {
        var transaction = _client.Ask("osd getcrushmap");
        _client.Run("fsid");
        return new WireReader(_client.Reply(transaction)!.Data.Span).Read<CrushMap>();
    }

    private (int Code, string Status) Set(string prefix, CrushMap? map, int? priorVersion = null)
    {
        var input = map is null ? [] : WireWriter.Encode(map);
        var result = priorVersion is { } prior
            ? _client.Run(new { prefix, prior_version = prior }, input)
            : _client.Run(new { prefix }, input);
        return (result.Code, result.Status);
    }

    private void Refuse(string reason, CrushMap? map)
    {
        var (code, status) = Set("osd setcrushmap", map);
        Assert.Equal(-22, code);
        Assert.StartsWith(reason, status, StringComparison.Ordinal);
    }

    private void Run(object command)
    {
        var (code, status, _) = _client.Run(command);
        Assert.True(code == 0, $"{command}: {status}");
    }
}
