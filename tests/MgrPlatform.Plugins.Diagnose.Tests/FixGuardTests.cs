using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class FixGuardTests
{
    private const string Safe = """{"verdict": "safe", "reasons": [], "shards_moved": 2, "bytes_moved": 2048}""";

    [Fact]
    public async Task An_unsafe_command_is_withheld_with_the_reason()
    {
        List<Finding> findings = [WithFix("ceph osd out 1")];

        await FixGuard.ReviewAsync(findings, static _ => Returns("""{"verdict": "unsafe", "reasons": [{"text": "I/O stops."}]}"""));

        Assert.Null(findings[0].Fix);
        Assert.Equal("The command is withheld. I/O stops.", findings[0].Effect);
    }

    [Fact]
    public async Task A_command_that_the_monitors_would_refuse_is_withheld()
    {
        List<Finding> findings = [WithFix("ceph osd out 1")];

        await FixGuard.ReviewAsync(findings, static _ => Task.FromException<JsonElement>(new ModuleCallException(-2, "no such OSD")));

        Assert.Null(findings[0].Fix);
        Assert.EndsWith("no such OSD", findings[0].Effect, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_safe_command_is_shown_with_what_it_moves()
    {
        List<Finding> findings = [WithFix("ceph osd out 1")];

        await FixGuard.ReviewAsync(findings, static _ => Returns(Safe));

        Assert.Equal(WithFix("ceph osd out 1") with { Effect = "It moves 2.0 KiB.", MovesData = true, BytesMoved = 2048 }, findings[0]);
    }

    [Fact]
    public async Task A_crush_change_that_is_not_simulated_is_not_shown_as_moving_nothing()
    {
        const string Fix = "ceph osd crush reweight osd.1 1";
        List<Finding> findings = [WithFix(Fix)];

        await FixGuard.ReviewAsync(findings, static _ => Returns($$"""
            {"verdict": "warning", "reasons": [], "shards_moved": 0, "bytes_moved": 0,
             "steps": [{"command": "{{Fix}}", "is_simulated": false}]}
            """));

        Assert.Equal(WithFix(Fix) with { Effect = "The data that it moves cannot be simulated.", MovesData = true }, findings[0]);
    }

    [Fact]
    public async Task Commands_beyond_the_limit_are_withheld_without_an_assessment()
    {
        var findings = Enumerable.Range(0, 20).Select(static osd => WithFix($"ceph osd out {osd}")).ToList();
        var assessed = new List<string?>();

        await FixGuard.ReviewAsync(findings, script =>
        {
            assessed.Add(script);
            return Returns(Safe);
        });

        Assert.Equal(FixGuard.MaxAssessments, assessed.Count);
        Assert.Equal(assessed, findings.Select(static finding => finding.Fix).Where(static fix => fix is not null));
    }

    private static Finding WithFix(string fix) => new("ID", Harm.BlockedIo, "subject", "Cause.") { Fix = fix };

    private static Task<JsonElement> Returns(string json) => Task.FromResult(JsonElement.Parse(json));
}
