namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class FastEntryPointTests
{
    [Theory]
    [InlineData("ceph")]
    [InlineData("ceph -s")]
    [InlineData("ceph -c /etc/ceph/ceph.conf osd tree -f yaml")]
    [InlineData("ceph --frobnicate")]
    [InlineData("__complete -- ceph osd po")]
    [InlineData("__complete ceph osd po")]
    public void The_fast_entry_point_handles_ceph_commands_and_their_completion(string line) =>
        Assert.True(FastEntryPoint.Replies(line.Split(' ')));

    [Theory]
    [InlineData("")]
    [InlineData("--help")]
    [InlineData("dev --osds 3")]
    [InlineData("mgr run")]
    [InlineData("completion bash")]
    [InlineData("__complete")]
    [InlineData("__complete -- module ")]
    [InlineData("__complete -- ceph")]
    public void The_fast_entry_point_declines_other_subcommands(string line) => Assert.False(FastEntryPoint.Replies(line.Split(' ')));
}
