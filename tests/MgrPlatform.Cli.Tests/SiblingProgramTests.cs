using MgrPlatform.CephTool;

namespace MgrPlatform.Cli.Tests;

public sealed class SiblingProgramTests
{
    [Theory]
    [InlineData("mon run --id a", "mgrp-mon")]
    [InlineData("ceph-mon -f -i a", "mgrp-mon")]
    [InlineData("mgr run --id x", "mgrp-native")]
    [InlineData("ceph-mgr -f -i x", "mgrp-native")]
    [InlineData("sidecar", "mgrp-native")]
    [InlineData("dev", "mgrp-native")]
    [InlineData("module check hello", "mgrp-native")]
    [InlineData("module new hello", "mgrp-native")]
    public void The_launcher_chooses_the_executable(string line, string expected) =>
        Assert.Equal(expected, SiblingProgram.For(line.Split(' ')));
}
