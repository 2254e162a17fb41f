using MgrPlatform.Cli.Apply;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Apply;

public sealed class ModuleClientTests
{
    [Fact]
    public async Task Apply_suggests_a_sidecar_next_to_ceph_mgr()
    {
        var client = new ModuleClient(
            static (_, _, _) => Task.FromResult(CommandResult.Failure(Errno.Invalid, "No handler found")),
            TestContext.Current.CancellationToken);

        var error = await Assert.ThrowsAsync<ApplyException>(client.RequireSupportAsync);

        Assert.EndsWith("next to ceph-mgr, start 'mgrp sidecar' and pass its --dir", error.Message, StringComparison.Ordinal);
    }
}
