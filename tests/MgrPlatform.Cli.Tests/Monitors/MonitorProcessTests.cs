using MgrPlatform.CephTool;
using MgrPlatform.Cli.AsCeph;

namespace MgrPlatform.Cli.Tests.Monitors;

public sealed class MonitorProcessTests
{
    [Theory]
    [InlineData("mon run --id a --data /var/lib/mon -o mon_lease=1", "mgrp-mon")]
    [InlineData("ceph-mon -f -i a", "mgrp-mon")]
    [InlineData("ceph-mon --help", "mgrp-mon")]
    [InlineData("mon run --help", "mgrp-host")]
    [InlineData("mon run --id a --data /var/lib/mon --help", "mgrp-host")]
    [InlineData("mon run --id a", "mgrp-host")]
    [InlineData("mon run --id a --data /var/lib/mon --unknown", "mgrp-host")]
    [InlineData("mon mkfs --id a", "mgrp-host")]
    [InlineData("mgr run --id x", "mgrp-host")]
    [InlineData("ceph-mgr -f -i x", "mgrp-host")]
    [InlineData("module check hello", "mgrp-check")]
    public void A_command_line_reaches_the_executable_that_can_run_it(string line, string expected)
    {
        var args = line.Split(' ');

        var first = SiblingProgram.For(args);
        var last = first == SiblingProgram.Monitor && MonitorProcess.Parse(args) is null ? SiblingProgram.Host : first;

        Assert.Equal(expected, last);
    }
}
