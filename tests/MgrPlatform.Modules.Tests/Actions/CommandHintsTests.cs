using MgrPlatform.Commands;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class CommandHintsTests
{
    private static readonly CommandDeclaration[] Own = [new("drain hosts name=rack,type=CephString", "", "r")];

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

        var adapted = hints.Adapt($"see 'ceph {command}'.", "drain", Own);

        Assert.Equal($"see '{(isHandled ? "mgrp ceph --dir '/srv/my sidecar'" : "ceph")} {command}'.", adapted);
        Assert.Equal(adapted, hints.Adapt(adapted, "drain", Own));
    }

    [Theory]
    [InlineData("config set mgr mgr/drain/memory_mib N", "the same command with 'mgrp run --option memory_mib=N'")]
    [InlineData("module secret set drain token -i FILE", "the same command with 'mgrp run --option token=VALUE'")]
    [InlineData("module logs drain", "the same command with 'mgrp run --verbose'")]
    [InlineData("drain hosts", "'mgrp run --module drain drain hosts'")]
    public void One_command_gets_options_instead_of_the_hosts_commands(string command, string expected) =>
        Assert.Equal(expected, CommandHints.ForRun(["--module", "drain"]).Adapt($"'ceph {command}'", "drain", Own));
}
