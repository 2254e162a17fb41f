using System.Text.Json.Nodes;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class CommandCallerTests
{
    [Fact]
    public async Task The_caller_comes_from_the_host_and_not_from_the_command()
    {
        await using var host = await FakeModuleHost.StartAsync<Who>();
        var parameters = new JsonObject { ["cmd"] = new JsonObject { ["prefix"] = "who", ["caller"] = "eve" }, ["caller"] = "ada" };

        Assert.Equal("ada", (string?)(await host.CallAsync("command", parameters, TestContext.Current.CancellationToken))["stdout"]);
    }

    internal sealed class Who : MgrModule
    {
        [ModuleCommand("who", Description = "Print the caller")]
        public static string Print(CommandContext context) => context.Caller;
    }
}
