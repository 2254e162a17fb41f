using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Term;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Manager.Tests.Term;

public sealed class FencedCommandsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("mon", "", "osd set")]
    [InlineData("mon", "", "config-key set")]
    [InlineData("mon", "a", "compact")]
    [InlineData("osd", "1", "compact")]
    [InlineData("mds", "a", "session evict")]
    public async Task A_change_of_an_ended_term_reaches_no_client(string type, string id, string prefix)
    {
        var active = new MgrMap { Epoch = 5, ActiveGid = 42 };
        var fence = new TermFence(_ => Task.FromResult(active), static () => MonitorKind.Mgrp, TimeProvider.System);
        await fence.BeginAsync(active, Token);
        fence.End();

        // It has no clients, so a command that bypasses the fence throws.
        var commands = new ClusterCommands(monitors: null!, daemons: null!, state: null!, fence);
        var result = await commands.SendAsync(new CommandTarget(type, id), new JsonObject { ["prefix"] = prefix }, default, Token);

        Assert.Equal(-Errno.Stale, result.Code);
    }
}
