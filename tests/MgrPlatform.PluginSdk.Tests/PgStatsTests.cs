using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class PgStatsTests
{
    private const string Pgs = """
        {"pg_stats": [
          {"pgid": "1.0", "state": "active+clean", "acting": [1, 2], "num_bytes": 0,
           "last_scrub_stamp": "2026-01-02T03:04:05.000006+0100", "last_clean": "0.000000", "scrub_schedule": null},
          {"pgid": "1.1", "state": "unknown", "acting": null, "num_bytes": null,
           "last_scrub_stamp": null, "last_clean": null, "scrub_schedule": null}]}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_record_gets_its_fields_and_null_for_those_that_were_not_reported()
    {
        await using var test = await FakeModuleHost.StartAsync<Reader>(static setup => setup.Documents["pg_stats"] = Pgs);

        var pgs = await test.Module.Host.GetPgStatsAsync<Pg>(Token);

        var scrubbed = new DateTimeOffset(2026, 1, 2, 2, 4, 5, 0, 6, TimeSpan.Zero);
        Assert.Equal([new Pg("1.0", 0, scrubbed, null, null), new Pg("1.1", null, null, null, null)], pgs);
        Assert.Same(pgs, await test.Module.Host.GetPgStatsAsync<Pg>(Token));

        test.SetDocument("pg_stats", """{"pg_stats": []}""");
        Assert.Empty(await test.Module.Host.GetPgStatsAsync<Pg>(Token));
    }

    [Fact]
    public async Task A_class_with_computed_properties_is_read()
    {
        await using var test = await FakeModuleHost.StartAsync<Reader>(static setup => setup.Documents["pg_stats"] = Pgs);

        var pgs = await test.Module.Host.GetPgStatsAsync<MappedPg>(Token);

        Assert.Equal([2, null], pgs.Select(static pg => pg.Copies));
    }

    [Fact]
    public async Task A_change_of_a_result_fails_or_affects_no_later_read()
    {
        await using var test = await FakeModuleHost.StartAsync<Reader>(static setup => setup.Documents["pg_stats"] = Pgs);
        var host = test.Module.Host;

        var (settable, array) = (await host.GetPgStatsAsync<SettablePg>(Token), await host.GetPgStatsAsync<ArrayPg>(Token));
        var mapped = await host.GetPgStatsAsync<MappedPg>(Token);
        (settable[0].State, array[0].Acting![0]) = ("changed", 9);

        Assert.Equal("active+clean", (await host.GetPgStatsAsync<SettablePg>(Token))[0].State);
        Assert.Equal(1, (await host.GetPgStatsAsync<ArrayPg>(Token))[0].Acting![0]);
        Assert.Throws<NotSupportedException>(() => ((IList<int>)mapped[0].Acting!)[0] = 9);
        Assert.Same(mapped, await host.GetPgStatsAsync<MappedPg>(Token));
        GC.KeepAlive((settable, array));
    }

    [Fact]
    public async Task A_wrong_type_and_missing_statistics_are_errors()
    {
        await using var test = await FakeModuleHost.StartAsync<Reader>();
        var host = test.Module.Host;

        var strict = await Assert.ThrowsAsync<InvalidOperationException>(() => host.GetPgStatsAsync<StrictPg>(Token).AsTask());
        var missing = await Assert.ThrowsAsync<ModuleCallException>(() => host.GetPgStatsAsync<Pg>(Token).AsTask());

        Assert.Contains("'num_bytes' must be nullable", strict.Message, StringComparison.Ordinal);
        Assert.Equal(-ErrorCode.NotFound, missing.Errno);
    }

    private sealed class Reader : MgrModule;

    public sealed class MappedPg
    {
        public IReadOnlyList<int>? Acting { get; init; }

        public int? Copies => Acting?.Count;
    }

    public sealed record Pg(string Pgid, long? NumBytes, DateTimeOffset? LastScrubStamp, DateTimeOffset? LastClean, string? ScrubSchedule);

    public sealed class SettablePg
    {
        public string State { get; set; } = "";
    }

    private sealed record ArrayPg(int[]? Acting);

    public sealed record StrictPg(string State, long NumBytes);
}
