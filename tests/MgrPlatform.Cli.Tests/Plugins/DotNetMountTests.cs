using System.Net;
using System.Net.ServerSentEvents;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>A mounted ASP.NET Core application under the real host, in the sandbox.</summary>
[Trait("tier", "slow")]
public sealed class DotNetMountTests
{
    private static readonly string Module = RepositoryFolder.File("tests/assets/modules/mount_net");

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static DotNetMountTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_application_has_the_keys_the_mode_the_streams_and_the_reloads_of_its_module()
    {
        await using var cluster = await Cluster.StartAsync(Module, new() { Observe = true });
        using var client = cluster.CreateClient();

        Assert.Equal((200, "ada full"), await cluster.RequestAsAsync("ada", ApiKeyKind.Full, "GET", "/app/whoami"));
        Assert.Equal((403, ""), await cluster.RequestAsAsync("bob", ApiKeyKind.ReadOnly, "GET", "/app/whoami"));

        var flag = new JsonObject { ["name"] = "noout" };
        Assert.Contains("is in observe mode", (await cluster.RequestAsync("POST", "/app/flags", flag)).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("noout", await cluster.CephAsync("osd dump"), StringComparison.Ordinal);
        await cluster.CephAsync("module mode mount_net act");
        Assert.Equal((200, "0"), await cluster.RequestAsync("POST", "/app/flags", flag));
        Assert.Contains("noout", await cluster.CephAsync("osd dump"), StringComparison.Ordinal);
        var actions = await cluster.JsonAsync("module actions mount_net");
        Assert.Contains("POST /app/", actions.ToJsonString(), StringComparison.Ordinal);

        var data = RandomNumberGenerator.GetBytes(3 << 20);
        using var upload = new ByteArrayContent(data);
        using var echo = await client.PutAsync("/app/echo", upload, Token);
        Assert.Equal(HttpStatusCode.OK, echo.StatusCode);
        Assert.Equal(data, await echo.Content.ReadAsByteArrayAsync(Token));

        await using (var events = await client.GetStreamAsync("/app/events", Token))
        {
            Assert.Equal("first", (await SseParser.Create(events).EnumerateAsync(Token).FirstAsync(Token)).Data);
        }

        Assert.Equal((200, ""), await cluster.RequestAsync("GET", "/app/disconnected"));

        var starts = await CountStartsAsync(cluster);
        await cluster.CephAsync("module reload mount_net");
        Assert.Equal(starts + 1, await CountStartsAsync(cluster));
    }

    private static async Task<int> CountStartsAsync(Cluster cluster) =>
        (int)JsonNode.Parse((await cluster.RequestAsync("GET", "/app/starts")).Text)!["starts"]!;
}
