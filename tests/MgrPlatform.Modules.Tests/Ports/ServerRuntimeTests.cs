using System.Text.Json.Nodes;
using MgrPlatform.Modules.Tests.Sandbox;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Ports;

/// <summary>Each runtime receives a socket in its own way. For Node.js, that is a private interface, which these tests pin.</summary>
[Trait("tier", "slow")]
public sealed class ServerRuntimeTests
{
    private const int OldLandlock = 2;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task A_server_on_node_keeps_its_port() => A_server_keeps_its_port("server_js", "node", "child", null);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("server_js", "node", "child", OldLandlock)]
    [InlineData("server_py", "python", "child", null)]
    [InlineData("server_py", "python", "child", OldLandlock)]
    [InlineData("server_py", "python", "shared", null)]
    [InlineData("server_net", "dotnet", "child", null)]
    [InlineData("server_net", "dotnet", "child", OldLandlock)]
    [InlineData("server_net", "dotnet", "shared", null)]
    [InlineData("server_net", "dotnet", "host", null)]
    public async Task A_server_keeps_its_port(string name, string runtime, string isolation, int? abi)
    {
        Require.Runtime(runtime);
        ProbeHost.RequireAbi(abi ?? 1);
        var built = runtime == "dotnet" ? await BuiltGreeter.BuildAsync(name, "v1") : null;
        await using var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                Install(name, built, isolation, plugins);
                backend.Enable(name);
            },
            options => options with { HighestLandlockAbi = abi, ScanInterval = TimeSpan.Zero });
        await test.Backend.UntilAsync(backend => backend.Uris.ContainsKey(name), "its address", Eventually.Limit);
        var address = new Uri(test.Backend.Uris[name]);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        // The module asks for port 0, so a new socket would have another port.
        for (var reloads = 0; reloads < 2; reloads++)
        {
            var run = await client.GetStringAsync(address, Token);
            Assert.True((await test.CallAsync("module reload", ("module", name))).IsSuccess);
            await Eventually.SeeAsync(() => client.GetStringAsync(address, Token), next => next != run, "the next run", Token);
        }

        Assert.Equal(0, test.Module(name).Restarts);
    }

    private static void Install(string name, string? built, string isolation, string plugins)
    {
        if (built is null)
        {
            TestModules.Copy(name, plugins);
        }
        else
        {
            BuiltGreeter.Install(built, name, plugins);
        }

        var manifest = JsonNode.Parse(File.ReadAllText(Path.Combine(plugins, name, "plugin.json")))!.AsObject();
        manifest["isolation"] = isolation;
        if (isolation != "child")
        {
            manifest["sandbox"] = false;
        }

        TestModuleHost.WriteFile(plugins, name, "plugin.json", manifest.ToJsonString());
    }
}
