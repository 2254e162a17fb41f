using System.Diagnostics;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Bundled;

public sealed class GeneratedClientTests
{
    [Fact]
    [Trait("matrix", "full")]
    public async Task A_generated_client_of_the_tutorial_compiles_and_gets_the_declared_responses_in_each_language()
    {
        Require.Program("npm");
        Require.Program("curl");
        var script = new ProcessStartInfo("bash", [RepositoryFolder.File("tests/assets/openapi/clients.sh"), Mgrp.Program]);

        var run = await ToolRun.RunAsync(script, TimeSpan.FromMinutes(10), TestContext.Current.CancellationToken);

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Equal(3, run.Everything.AsSpan().Count("responses match the document"));
    }
}
