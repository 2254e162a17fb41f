using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Tests.Services;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class CommandAuthorizationTests
{
    [Fact]
    public async Task A_command_is_checked_against_the_run_that_executes_it_and_not_against_the_table()
    {
        await using var host = new FakeHost();
        var agent = await host.RunAsync(
            "tidy",
            """{"commands": [{"cmd": "scan", "perm": "rw"}]}""",
            static call => call.Reply("""{"retval": 0, "stdout": "", "stderr": ""}"""));
        var commands = host.Get<ModuleCommandTable>();
        string ListedTag() => DeclarationTag.Of(commands.Table.Find("scan")!, hasManifest: true);
        var runningTag = ListedTag();

        // The moment of a reload at which the table and the run differ.
        commands.SwitchCommands(agent, FakeHost.Declare(JsonElement.Parse("""{"commands": [{"cmd": "scan", "perm": "r"}]}""")));

        Assert.Equal(-Errno.AccessDenied, await ScanAsync(new CommandCaller("client.a", static asked => asked.Permission == "r"), null));
        Assert.Equal(-Errno.Stale, await ScanAsync(CommandCaller.Local, ListedTag()));
        Assert.Equal(0, await ScanAsync(CommandCaller.Local, runningTag));
        Assert.Single(((FakeRunner)agent.Current!.Runner).Calls, static call => call.Method == "command");

        async Task<int> ScanAsync(CommandCaller caller, string? tag)
        {
            var request = new CommandRequest(new() { ["prefix"] = "scan" }, default, caller) { ExpectedDeclaration = tag };
            return (await agent.ExecuteAsync(request, TestContext.Current.CancellationToken)).Code;
        }
    }
}
