using MgrPlatform.Cli.Daemons;
using MgrPlatform.Logging;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Dev;

public sealed class LogFileTests : IDisposable
{
    private const string FullDisk = "/dev/full"; // Refuses every write, as a full disk does.

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-log-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Logging_resumes_after_a_full_disk_and_reports_the_number_of_lost_lines()
    {
        var (path, real) = (Path.Combine(_folder, "mgr.log"), Path.Combine(_folder, "real"));
        File.CreateSymbolicLink(path, FullDisk);
        using var complaints = new Complaints();
        await using (var log = new LogFile(path, complaints))
        {
            log.Write("one");
            Assert.Contains("No space left", await complaints.First.WaitAsync(TimeSpan.FromMinutes(1), Token), StringComparison.Ordinal);
            File.CreateSymbolicLink(real + ".link", real);
            File.Move(real + ".link", path, overwrite: true);
            log.Write("two");
        }

        Assert.Matches(@"\A\n\(1 lines were dropped: No space left on device.*\)\ntwo\n\z", await File.ReadAllTextAsync(real, Token));
        Assert.Single(complaints.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public async Task A_fatal_error_is_not_dropped_in_a_flood()
    {
        var path = Path.Combine(_folder, "mgr.log");
        await using (var log = new LogFile(path))
        {
            using var provider = new DaemonLogProvider(log, TimeProvider.System);
            for (var line = 0; line < 200_000; line++)
            {
                log.Write("noise");
            }

            FatalErrors.Log(provider.CreateLogger("Manager"), new InvalidOperationException("the cause"));
        }

        Assert.Contains("InvalidOperationException: the cause", await File.ReadAllTextAsync(path, Token), StringComparison.Ordinal);
    }

    [Fact]
    public void A_daemon_that_logs_to_stderr_outlives_a_full_disk_there()
    {
        using var full = new FullWriter();
        using var provider = new DaemonLogProvider(null, TimeProvider.System, full);
        var logger = provider.CreateLogger("Manager");

        logger.LogInformation("one");
        logger.LogInformation("two");
        full.HasRoom = true;
        logger.LogInformation("three");

        Assert.Matches(@"\A\(2 lines were dropped .*\)\n.* Manager: three\n\z", full.ToString());
    }

    [Fact]
    public async Task A_modules_name_is_printed_once_in_both_formats()
    {
        using var text = new StringWriter();
        using var provider = new DaemonLogProvider(null, TimeProvider.System, text);
        await using var ceph = new CephLog("ceph-mgr", TimeProvider.System, text);

        new ModuleLog("witness", provider.CreateLogger("module.witness"), TimeProvider.System).Write(LogLevel.Error, "host", "one");
        new ModuleLog("witness", ceph.CreateLogger("module.witness"), TimeProvider.System).Write(LogLevel.Error, "host", "two");

        Assert.Matches(@"\A\S+ error witness: host: one\n\S+ \S+ -1 witness: host: two\n\z", text.ToString());
    }

    private sealed class Complaints : StringWriter
    {
        private readonly TaskCompletionSource<string?> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string?> First => _first.Task;

        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            _first.TrySetResult(value);
        }
    }

    private sealed class FullWriter : StringWriter
    {
        public bool HasRoom { get; set; }

        public override void WriteLine(string? value)
        {
            if (!HasRoom)
            {
                throw new IOException("No space left on device");
            }

            base.WriteLine(value);
        }
    }
}
