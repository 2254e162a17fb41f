using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class CommandHintsTests
{
    private static readonly OnlyDrain Own = new();

    [Theory]
    [InlineData("module job ls", true)]
    [InlineData("config set mgr mgr/drain/memory_mib N", true)]
    [InlineData("mgr module enable drain", true)]
    [InlineData("drain hosts r1", true)]
    [InlineData("mgr module enable volumes", false)]
    [InlineData("config set mgr mgr/balancer/active false", false)]
    [InlineData("osd tree", false)]
    public void A_sidecar_adapts_only_the_commands_that_it_handles(string command, bool isHandled)
    {
        var hints = CommandHints.ForSidecar("/srv/my sidecar");

        var adapted = hints.Adapt($"see 'ceph {command}'.", Own);

        Assert.Equal($"see '{(isHandled ? "mgrp ceph --dir '/srv/my sidecar'" : "ceph")} {command}'.", adapted);
        Assert.Equal(adapted, hints.Adapt(adapted, Own));
    }

    [Theory]
    [InlineData("config set mgr mgr/drain/memory_mib N", "the same command with 'mgrp run --option memory_mib=N'")]
    [InlineData("module secret set drain token -i FILE", "the same command with 'mgrp run --option token=VALUE'")]
    [InlineData("module logs drain", "the same command with 'mgrp run --verbose'")]
    [InlineData("drain hosts", "'mgrp run --module drain drain hosts'")]
    public void One_command_gets_options_instead_of_the_hosts_commands(string command, string expected) =>
        Assert.Equal(expected, CommandHints.ForRun(["--module", "drain"]).Adapt($"'ceph {command}'", Own));

    [Fact]
    public void A_run_needs_no_reload_after_a_change_of_an_option() => Assert.Equal(
        "run the same command with 'mgrp run --option memory_mib=N'",
        CommandHints.ForRun([]).Adapt("run 'ceph config set mgr mgr/m/memory_mib N' and then 'ceph module reload m'"));

    [Theory]
    [InlineData("ceph osd set noout &&\nceph drain hosts r1", "ceph osd set noout &&\nSIDE drain hosts r1")]
    [InlineData("ceph mgr module enable drain && ceph drain hosts", "SIDE mgr module enable drain && SIDE drain hosts")]
    [InlineData("ceph drain hosts 'a && ceph drain hosts b'", "SIDE drain hosts 'a && ceph drain hosts b'")]
    [InlineData("ceph config set mgr mgr/balancer/mode upmap", "ceph config set mgr mgr/balancer/mode upmap")]
    [InlineData("ssh node ceph module ls", "ssh node ceph module ls")]
    public void Each_command_of_a_fix_is_addressed_separately(string fix, string expected) => Assert.Equal(
        expected.Replace("SIDE", "mgrp ceph --dir /s", StringComparison.Ordinal), CommandHints.ForSidecar("/s").Address(fix, Own));

    private sealed class OnlyDrain : IHintScope
    {
        public bool HasModule(string name) => name == "drain";

        public bool HasCommand(string command) => HostCommands.Begins(command, "drain hosts ");
    }
}
