using System.Diagnostics;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary><c>plugins/rest/frontend/test</c>, in a real browser.</summary>
public sealed class ConsoleTests
{
    private const string MainFile = "console.test.mjs";
    private const string OriginsFile = "origins.test.mjs";

    public static TheoryData<string> PageFiles =>
    [
        .. new DirectoryInfo(RepositoryFolder.File("plugins/rest/frontend/test")).GetFiles("*.test.mjs").Select(static file => file.Name)
            .Where(static name => name is not (MainFile or OriginsFile)),
    ];

    [Fact]
    public Task The_browser_test_of_the_console_passes() => RunAsync(MainFile);

    [Fact]
    public Task Only_a_page_of_an_allowed_origin_can_use_the_routes_of_a_module() => RunAsync(OriginsFile);

    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(PageFiles))]
    public Task The_page_of_a_module_works(string file) => RunAsync(file);

    private static async Task RunAsync(string file)
    {
        OfficialCeph.Need(Environment.GetEnvironmentVariable("CHROMIUM") ?? "/usr/bin/chromium", "chromium");
        OfficialCeph.Need(RepositoryFolder.File("artifacts/console/console.js"), "npm and Node.js 26");
        var node = new ProcessStartInfo("node", ["--test-reporter=tap", RepositoryFolder.File($"plugins/rest/frontend/test/{file}")]);
        node.Environment["MGRP"] = Mgrp.Program;

        var run = await ToolRun.RunAsync(node, TimeSpan.FromMinutes(9), TestContext.Current.CancellationToken);

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Matches("# pass [1-9]", run.Output);
        Assert.DoesNotMatch("# (SKIP|TODO)", run.Output);
    }
}
