using MgrPlatform.Modules.Tests.Packages;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Remedies;

/// <summary>Follows the remedies for records, limits, options and jobs.</summary>
[Trait("tier", "slow")]
public sealed class HostRemedyTests
{
    private const string Declarations = """
        import mgrp
            from mgr_module import Option
            MODULE_OPTIONS = [Option('token', secret=True, runtime=True), Option('color', default='red')]
            @mgrp.every('1h')
            def tick(self): pass
        """;

    private const string Greedy = """
        kept = []
            @CLIReadCommand('hello use')
            def use(self, mib: int, processes: int):
                __import__('os').system('sleep 600 >/dev/null 2>&1 & ' * processes)
                self.kept.append(b'x' * (mib << 20))
                return 0, '', ''
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_command_for_each_kind_of_damaged_record_clears_the_check()
    {
        string[] names =
        [
            "secrets/hello/token", "actions/hello/0", "modes/hello", "acting/hello", "schedules/hello/tick/pause", "schedules/hello/old/7",
            "jobs/hello/work/1", "disks/y", "store-copies/hello", "packages/managers/y", "packages/modules/hello",
        ];
        await using var host = await StartAsync(Declarations);

        foreach (var key in names.Select(static name => $"mgr/.{name}"))
        {
            var problem = $"Unreadable record: the config-key {key} is damaged";
            host.Test.Backend.SetStore([key], "damaged");

            await host.FollowAsync(await host.UntilReportedAsync(problem), [.. "hunter2"u8]);

            await host.UntilClearedAsync(problem);
        }
    }

    [Theory]
    [InlineData("memory_mib", 80, 100, 0)]
    [InlineData("processes", 2, 0, 3)]
    public async Task A_module_is_no_longer_killed_after_its_limit_is_raised(string limit, int amount, int mib, int processes)
    {
        await using var host = await StartAsync(Greedy, $$""" "limits": {"{{limit}}": {{amount}} } """);
        await host.SayAsync($"hello use {mib} {processes}");
        var killed = await host.Test.UntilAsync("hello", static status => status is { Restarts: 1, CurrentRun: > 1 }, "restarted");

        await host.FollowAsync($"{killed.RestartReason}", value: "900");

        await host.UntilSucceedsAsync($"hello use {mib} {processes}");

        // Each growth that the host reports shows that it has measured the module again, and has let it live.
        foreach (var total in new[] { mib + 50, mib + 100 })
        {
            await host.AskAsync("hello use 50 0");
            await host.Test.UntilAsync("hello", status => status.ResidentBytes >> 20 >= total, "measured");
        }

        Assert.Equal(1, host.Test.Module("hello").Restarts);
    }

    [Fact]
    public async Task The_profiler_runs_after_the_limit_is_raised()
    {
        const string Profile = "module profile hello memory 1";
        await using var host = await StartAsync("", """ "limits": {"memory_mib": 64} """);

        await host.FollowAsync(await host.ErrorOfAsync(Profile), value: "900");

        await host.UntilSucceedsAsync(Profile);
    }

    [Fact]
    public async Task An_exposed_secret_is_replaced_and_a_changed_option_is_applied()
    {
        const string Exposed = "in the configuration database";
        await using var host = await StartAsync(Declarations);
        await host.Test.Backend.SetOptionAsync("mgr/hello/token", "exposed", Token);
        await host.FollowAsync(await host.UntilReportedAsync(Exposed), [.. "hunter2"u8]);
        await host.UntilClearedAsync(Exposed);

        await host.Test.Backend.SetOptionAsync("mgr/hello/color", "blue", Token);
        await host.FollowAsync((await host.SayAsync("module options hello")).Status);
        var options = await host.SayAsync("module options hello");
        Assert.Equal((0, ""), (options.Code, options.Status));
    }

    [Fact]
    public async Task An_option_that_an_installation_cannot_reset_is_reset_by_the_suggested_command()
    {
        const string Install = "module install --reset-option color";
        await using var host = await PackageHost.StartAsync();
        var package = host.Package("1.0.0", more: Declarations);
        await host.AskAsync("module install --option color=blue", package);

        await host.FollowAsync(await host.ErrorOfAsync(Install, package));

        await host.AskAsync(Install, package);
    }

    [Fact]
    public async Task A_module_runs_after_the_removal_of_a_sandbox_that_cannot_be_enforced()
    {
        await using var host = await StartAsync("", """ "capabilities": {"rados": true} """);
        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", "on", Token);
        await host.SayAsync("module reload hello");

        await host.FollowAsync(await host.UntilReportedAsync("cannot be enforced"));

        await host.UntilClearedAsync("cannot be enforced");
        await host.UntilRepliesAsync("1.0.0");
    }

    [Fact]
    public async Task A_disabled_module_can_be_attached_after_it_is_enabled()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install --no-enable", host.Package("1.0.0"));

        await host.FollowAsync(await host.ErrorOfAsync("module attach hello"));

        await host.UntilSucceedsAsync("module attach hello");
    }

    [Fact]
    public async Task An_upgrade_without_the_code_of_a_job_succeeds_after_the_job_is_cancelled()
    {
        const string WithJob = """
            import mgrp
                def serve(self): self.mgrp.list_jobs() or self.mgrp.start_job("work", state=0)
                @mgrp.job()
                def work(self, job): return self.mgrp.JobStep.next(message='first', after_s=3600)
            """;
        await using var host = await StartAsync(WithJob);
        await Eventually.SeeAsync(
            () => host.AskAsync("module job ls"), static jobs => jobs.Contains("first", StringComparison.Ordinal), "it waits", Token);
        var next = host.Package("2.0.0");

        await host.FollowAsync(await host.ErrorOfAsync("module upgrade hello", next));

        await host.UntilSucceedsAsync("module upgrade hello", next);
    }

    private static async Task<PackageHost> StartAsync(string code, string fields = "")
    {
        var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", more: code, fields: fields));
        return host;
    }
}
