using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>What a module uses outside its own process counts against its limits.</summary>
public sealed class ResourceLimitTests
{
    private const string Code = """
        import ctypes, mmap, os, subprocess, sys, tempfile
        from mgr_module import CLIWriteCommand, MgrModule

        MIB = b'x' * (1 << 20)
        HOG = 'import time; held = b"x" * (100 << 20); time.sleep(600)'
        kept = []

        def memfd():
            return ctypes.CDLL(None).memfd_create(b'cache', 0)  # Some builds of Python lack os.memfd_create.

        def fill(file, mib):
            kept.append(file)
            for _ in range(mib):
                file.write(MIB)
            file.flush()

        class Module(MgrModule):
            @CLIWriteCommand('greedy use')
            def use(self, what: str, folder: str = ''):
                'Use a resource'
                hog = f"{sys.executable} -S -c '{HOG}' >/dev/null 2>&1 &"
                if what == 'background':
                    os.system(hog)
                elif what == 'no environment':
                    os.system('env -i ' + hog)
                elif what == 'own session':
                    os.system('setsid ' + hog)
                elif what == 'memfd':
                    fill(open(memfd(), 'wb'), 100)
                elif what == 'mapped memfd':
                    file = memfd()
                    os.ftruncate(file, 1 << 30)
                    fill(mmap.mmap(file, 1 << 30), 50)
                elif what == 'processes':
                    os.system('for i in 1 2 3 4 5 6; do sleep 600 >/dev/null 2>&1 & done')
                elif what == 'file':
                    os.makedirs(self.data_dir + '/a/b')
                    fill(open(self.data_dir + '/a/b/big', 'wb'), 8)
                elif what == 'deleted file':
                    fill(tempfile.TemporaryFile(dir=self.data_dir), 8)
                elif what == 'message directory':
                    fill(open(folder + '/leftover', 'wb'), 8)
                elif what == 'cleanup':
                    os.remove(self.data_dir + '/a/b/big')
                elif what == 'stray':
                    kept.append(subprocess.Popen(['/bin/sleep', '600'], env={}, start_new_session=True))
                    return 0, str(kept[-1].pid), ''
                return 0, '', ''
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("background", "MiB of memory; its limit is 96 MiB")]
    [InlineData("no environment", "MiB of memory; its limit is 96 MiB")]
    [InlineData("own session", "MiB of memory; its limit is 96 MiB")]
    [InlineData("memfd", "MiB of memory; its limit is 96 MiB")]
    [InlineData("file", "; its limit is 4 MiB (limits.data_mib;")]
    [InlineData("processes", "processes; its limit is 4 (limits.processes; 'ceph config set mgr mgr/greedy/processes N' raises it)")]
    public async Task A_module_over_a_limit_is_restarted_with_the_reason(string what, string reason)
    {
        await using var test = await StartAsync();

        await test.CallAsync("greedy use", ("what", what));

        var status = await test.UntilAsync("greedy", static status => status.Restarts > 0, "restarted");
        Assert.Contains(reason, status.RestartReason, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public Task A_deleted_file_that_is_still_open_counts_as_data() =>
        A_module_over_a_limit_is_restarted_with_the_reason("deleted file", "; its limit is 4 MiB (limits.data_mib;");

    [Fact]
    public async Task Files_that_stay_in_the_message_directory_count_as_data_and_are_deleted_by_the_restart()
    {
        await using var test = await StartAsync(transitTime: TimeSpan.Zero);
        var folder = Directory.GetDirectories(test.Folder, "greedy.*.messages", SearchOption.AllDirectories).Single();

        await test.CallAsync("greedy use", ("what", "message directory"), ("folder", folder));

        var status = await test.UntilAsync("greedy", static status => status is { Restarts: 1, CurrentRun: 2 }, "restarted");
        Assert.Contains("its message directory; the limit for that and its data is 4 MiB", status.RestartReason, StringComparison.Ordinal);
        await Eventually.SeeAsync(() => Directory.Exists(folder), static exists => !exists, "it is deleted", Token);
    }

    [Fact]
    public void A_message_in_transit_does_not_count_until_it_is_too_old_or_there_are_too_many()
    {
        var leftovers = new LeftoverMessages(new RpcLimits { FileBytes = 100 });

        Assert.Equal(0, leftovers.Count([("a", 100), ("b", 100)], TimeSpan.Zero));
        Assert.Equal(30, leftovers.Count([("a", 100), ("b", 100), ("c", 30)], TimeSpan.FromSeconds(59)));
        Assert.Equal(100, leftovers.Count([("a", 100), ("c", 30)], TimeSpan.FromSeconds(60)));
        Assert.Equal(0, leftovers.Count([("b", 100)], TimeSpan.FromSeconds(61)));
    }

    [Fact]
    public async Task A_mapped_memfd_counts_once_and_only_with_what_it_holds()
    {
        await using var test = await StartAsync();
        var before = test.Module("greedy").ResidentBytes;

        await test.CallAsync("greedy use", ("what", "mapped memfd"));

        using var family = new ProcessFamily(test.Module("greedy").ProcessId!.Value, null);
        var usage = family.Measure()!.Value;
        Assert.InRange((usage.ResidentBytes - before) >> 20, 45, 60);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_module_whose_data_is_over_the_limit_runs_again_with_a_warning_and_can_clean_up()
    {
        await using var test = await StartAsync();

        await test.CallAsync("greedy use", ("what", "file"));
        var status = await test.UntilAsync("greedy", static status => status is { Restarts: 1, CurrentRun: 2 }, "restarted");
        Assert.StartsWith("its data directory grew to", status.RestartReason, StringComparison.Ordinal);
        await test.Backend.UntilAsync(static backend => backend.Checks.ContainsKey("MGR_MODULE_LIMIT"), "a warning", Eventually.Limit);

        Assert.True((await test.CallAsync("greedy use", ("what", "cleanup"))).IsSuccess);

        await test.Backend.UntilAsync(static backend => !backend.Checks.ContainsKey("MGR_MODULE_LIMIT"), "no warning", Eventually.Limit);
        Assert.Equal(1, test.Module("greedy").Restarts);
    }

    [Fact]
    public async Task An_operator_lowers_the_limit_and_a_child_without_session_or_mark_dies_with_its_module()
    {
        await using var test = await StartAsync();
        var stray = int.Parse((await test.CallAsync("greedy use", ("what", "stray"))).OutputText, null);

        await test.Backend.SetOptionAsync("mgr/greedy/processes", "1", Token);

        var status = await test.UntilAsync("greedy", static status => status.Restarts > 0, "restarted");
        Assert.StartsWith("it had 2 processes; its limit is 1", status.RestartReason, StringComparison.Ordinal);
        await Eventually.SeeAsync(() => ProcessTable.Stat(stray), static stat => stat is null or { HasExited: true }, "it exits", Token);
    }

    [Theory]
    [InlineData("pg_stats", true)]
    [InlineData("osd_map", false)]
    public async Task Only_a_reader_of_PG_statistics_is_advised_to_select_fields(string document, bool isAdvised)
    {
        await using var test = await StartAsync(document: document);

        await test.CallAsync("greedy use", ("what", "memfd"));

        var status = await test.UntilAsync("greedy", static status => status.Restarts > 0, "restarted");
        Assert.Equal(isAdvised, status.RestartReason.Contains("with mgrp.pg_stats('pgid', 'state')", StringComparison.Ordinal));
    }

    private static async Task<TestModuleHost> StartAsync(TimeSpan? transitTime = null, string document = "osd_map")
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "greedy", "module.py", Code);
                TestModuleHost.WriteFile(
                    plugins, "greedy", "plugin.json",
                    $$$"""
                    {"name": "greedy", "sandbox": false, "language": "python", "capabilities": {"documents": ["{{{document}}}"]},
                     "limits": {"memory_mib": 96, "processes": 4, "data_mib": 4}}
                    """);
                backend.Enable("greedy");
            },
            options => transitTime is { } time ? options with { Connection = options.Connection with { TransitTime = time } } : options);
        await test.UntilRunningAsync("greedy");
        await test.UntilAsync("greedy", static status => status is { ResidentBytes: > 0, DataBytes: not null }, "measured");
        return test;
    }
}
