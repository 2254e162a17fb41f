using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Integration.Tests.Replies;

/// <summary><c>fs status</c> and <c>osd status</c> print, byte for byte, what the real manager printed of the same cluster.</summary>
public sealed class RecordedTextTests
{
    private static readonly string Plugin = Path.Combine(AppContext.BaseDirectory, "plugins", "fsstatus");

    [Theory]
    [MemberData(nameof(RecordedText.Moments), MemberType = typeof(RecordedText))]
    public async Task Status_tables_match_the_recording_through_every_interface(string moment)
    {
        await using var host = await RecordedText.StartHostAsync(moment, Plugin);
        await using var socket = Listen(host, out var path);
        var fs = RecordedText.Read(moment, "fs_status.txt");
        var osd = RecordedText.Read(moment, "osd_status.txt");
        Assert.Contains("\u001b[1;32mactive", fs, StringComparison.Ordinal); // The recording has its colours.

        Assert.Equal((fs, osd), ((await host.CallAsync("fs status")).OutputText, (await host.CallAsync("osd status")).OutputText));

        var mgrp = await Mgrp.RunAsync(host.Folder, ["ceph", "--admin-daemon", path, "fs", "status"]);
        Assert.Equal((0, fs, ""), (mgrp.ExitCode, mgrp.Output, mgrp.Error));
        mgrp = await Mgrp.RunAsync(host.Folder, ["ceph", "--admin-daemon", path, "osd", "status"]);
        Assert.Equal((0, osd, ""), (mgrp.ExitCode, mgrp.Output, mgrp.Error));
    }

    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(RecordedText.Moments), MemberType = typeof(RecordedText))]
    public async Task Concurrent_ceph_CLI_calls_print_the_recorded_status_tables(string moment)
    {
        await using var host = await RecordedText.StartHostAsync(moment, Plugin);
        await using var socket = Listen(host, out var path);

        var fs = Enumerable.Range(0, 3).Select(_ => OfficialCeph.DaemonAsync(path, "fs", "status")).ToList();
        var osd = OfficialCeph.DaemonAsync(path, "osd", "status");

        foreach (var run in await Task.WhenAll(fs))
        {
            Assert.Equal((0, RecordedText.Read(moment, "fs_status.txt").TrimEnd('\n')), (run.ExitCode, run.Output.TrimEnd('\n')));
        }

        var table = await osd;
        Assert.Equal((0, RecordedText.Read(moment, "osd_status.txt").TrimEnd('\n')), (table.ExitCode, table.Output.TrimEnd('\n')));
    }

    private static AdminSocketServer Listen(TestModuleHost host, out string path)
    {
        path = Path.Combine(host.Folder, "mgr.x.asok");
        var socket = new AdminSocketServer(
            new AdminSocketOptions { Path = path }, () =>
                host.Host.Commands, host.Host.ExecuteAsync, NullLogger<AdminSocketServer>.Instance);
        socket.Start();
        return socket;
    }
}
