using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Reports;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Services;

/// <summary>Do not regenerate the sample: clusters have records in this format. The simulation tests how long checks stay.</summary>
public sealed class StoredHealthTests
{
    private const string Key = "mgr/.health/m";

    private static string Sample => File.ReadAllText(RepositoryFolder.File("tests/assets/health/format-1.json")).Trim();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Format_1_is_shown_when_the_host_starts_also_if_the_module_cannot_run()
    {
        await using var test = await TestModuleHost.StartAsync(static (_, backend) =>
        {
            backend.Enable("m");
            backend.SetStore([Key, "mgr/.health/disabled"], Sample);
        });

        var check = test.Backend.Checks["BACKUP_OLD"];
        Assert.Equal((HealthSeverity.Error, "the last backup is 9 days old", 2L), (check.Severity, check.Summary, check.Count));
        Assert.Equal(Sample, HealthRecord.Encode(Read(Sample)!.Checks));
        await Eventually.SeeAsync(() => test.Backend.Store.Below("mgr/.health/").Count(), static count => count == 1, "one record", Token);
        Assert.Equal(Sample, test.Backend.Store[Key]);
    }

    [Theory]
    [InlineData("[\"rbd\",", "[null,")]
    [InlineData("[\"check\"]", "[null]")]
    [InlineData("[\"check\"]", "null")]
    [InlineData("\"checks\":[", "\"checks\":[null,")]
    [InlineData("PORT_BUSY", "BACKUP_OLD")]
    public void A_damaged_record_is_not_read(string text, string replacement) =>
        Assert.Null(Read(Sample.Replace(text, replacement, StringComparison.Ordinal)));

    [Fact]
    public void The_largest_checks_fit_one_key_and_none_is_lost()
    {
        var text = new string('\u00e4', 4096);
        var check = new HealthCheck(HealthSeverity.Error, text, 7, [text]);
        var checks = Enumerable.Range(0, 100)
            .Select(number => new RaisedCheck($"{number}".PadLeft(128, 'A'), check, new HealthAdvice(text, text), ["daily"]));

        var stored = HealthRecord.Encode(checks.ToImmutableArray())!;

        Assert.InRange(stored.Length, 1, 64 << 10);
        Assert.Equal(100, Read(stored)!.Checks.Count(static raised => raised is { Check.Count: 7, Schedules: ["daily"] }));
    }

    [Fact]
    public async Task The_checks_of_a_module_for_ceph_mgr_outlast_a_reload_and_are_not_stored()
    {
        const string Code = """
            from mgr_module import MgrModule

            class Module(MgrModule):
                COMMANDS = [{"cmd": "m raise", "desc": "", "perm": "rw"}, {"cmd": "m read", "desc": "", "perm": "rw"}]

                def handle_command(self, inbuf, cmd):
                    if cmd["prefix"] == "m raise":
                        self.set_health_checks({"OLD": {"severity": "warning", "summary": "old"}})
                    return 0, "", ""
            """;
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "m", "module.py", Code);
            TestModuleHost.WriteFile(plugins, "m", "__init__.py", "from .module import Module");
            backend.Enable("m");
        });
        await test.UntilRunningAsync("m");
        await test.CallAsync("m raise");
        await Eventually.SeeAsync(() => test.Backend.Checks.ContainsKey("OLD"), static isShown => isShown, "the check", Token);

        Assert.Null(await test.Host.ReloadAsync("m", Token));
        Assert.True((await test.CallAsync("m read")).IsSuccess); // It waits until the old run has exited.

        Assert.Contains("OLD", test.Backend.Checks.Keys);
        await test.Host.DisposeAsync(); // A host that stops stores the checks that it keeps.
        Assert.DoesNotContain(Key, test.Backend.Store.Keys);
    }

    private static HealthRecord? Read(string text) => HealthRecord.Records.Find(KeySnapshot.Empty.With(Key, text), "m").Value;
}
