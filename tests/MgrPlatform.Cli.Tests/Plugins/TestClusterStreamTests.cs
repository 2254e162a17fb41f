using System.Net;
using System.Net.ServerSentEvents;
using System.Security.Cryptography;
using MgrPlatform.Cli.Scaffold;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>Headers, binary bodies and streams in the <c>Cluster</c> of each SDK.</summary>
[Trait("tier", "slow")]
public sealed class TestClusterStreamTests
{
    private static readonly string Module = RepositoryFolder.File("tests/assets/modules/streams_py");

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static TestClusterStreamTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    public TestClusterStreamTests() => File.WriteAllText(Path.Combine(_folder, "digits"), "0123456789");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_dotnet_test_uses_an_HttpClient()
    {
        await using var cluster = await Cluster.StartAsync(Module, new() { Options = { ["folder"] = _folder } });
        using var client = cluster.CreateClient();
        using var guest = cluster.CreateClient("guest", PluginSdk.ApiKeyKind.ReadOnly);
        var data = RandomNumberGenerator.GetBytes(3 << 20);
        using var small = new ByteArrayContent([0xff, 0]) { Headers = { { "Content-Type", "image/png" }, { "X-Secret", "a" } } };
        using var large = new ByteArrayContent(data);
        using var range = new HttpRequestMessage(HttpMethod.Get, "/files/digits") { Headers = { Range = new(2, 4) } };

        using var echo = await client.PostAsync("/echo", small, Token);
        Assert.Equal([0xff, 0], await echo.Content.ReadAsByteArrayAsync(Token));
        Assert.Equal(["x-module-seen"], echo.Headers.Select(static header => header.Key));
        Assert.Equal(["content-type"], echo.Headers.GetValues("x-module-seen"));
        using var upload = await client.PutAsync("/uploads/a", large, Token);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(data)), await upload.Content.ReadAsStringAsync(Token));
        using var refused = await guest.PutAsync("/uploads/b", large, Token);
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        using var part = await client.SendAsync(range, Token);
        Assert.Equal(("bytes 2-4/10", "234"), ($"{part.Content.Headers.ContentRange}", await part.Content.ReadAsStringAsync(Token)));
        Assert.Equal(12 << 18, (await client.GetByteArrayAsync("/generated/12", Token)).Length);
        await using (var events = await client.GetStreamAsync("/events", Token))
        {
            var first = SseParser.Create(events).EnumerateAsync(Token).Take(2).Select(static item => item.Data);
            Assert.Equal(["tick 1", "tick 2"], await first.ToListAsync(Token));
        }

        await Assert.ThrowsAsync<ClusterException>(() => client.GetByteArrayAsync("/generated/12?fail=true", Token));
        await Assert.ThrowsAsync<ClusterException>(() => cluster.RequestAsync("GET", "/generated/12?fail=true"));
        Assert.Equal((200, "hello"), await cluster.RequestAsync("GET", "/hello"));

        await using var download = await client.GetStreamAsync("/generated/100000", Token);
        await cluster.FailoverAsync();
        await Assert.ThrowsAsync<ClusterException>(() => download.CopyToAsync(Stream.Null, Token));
    }

    [Fact]
    public async Task A_Python_test_reads_bytes_and_events()
    {
        var script = $$"""
            import hashlib, unittest
            from mgrp_cluster import Cluster, ClusterError
            fails = lambda text: unittest.TestCase().assertRaisesRegex(ClusterError, text)
            with Cluster("{{Module}}", options={"folder": "{{_folder}}"}) as cluster:
                status, text = hello = cluster.request("GET", "/hello")
                assert hello == (200, "hello") == (status, text) == (hello.status, hello.text), hello
                echo = cluster.request("POST", "/echo", b"\xff\0", headers={"X-Module-A": "1", "Cookie": "a=b", "X-Secret": "a"})
                assert echo.body == b"\xff\0", echo.body
                assert echo.headers == {"content-type": "application/octet-stream", "x-module-seen": "x-module-a"}, echo.headers
                assert cluster.request("POST", "/echo", [7]).headers["x-module-seen"] == "content-type"
                assert cluster.request("PUT", "/uploads/a", bytes(3 << 20)).text == hashlib.sha256(bytes(3 << 20)).hexdigest()
                assert cluster.request("POST", "/echo", bytes(3 << 20)).status == 413
                assert cluster.request("GET", "/files/digits", headers={"Range": "bytes=2-4"}) == (206, "234")
                with fails("the generator broke"): cluster.request("GET", "/generated/12?fail=true")
                with fails("more than 64 MiB"): cluster.request("GET", "/generated/100000")
                with fails("is an event stream"): cluster.request("GET", "/events")
                with cluster.stream("GET", "/generated/12") as download:
                    assert (download.status, sum(map(len, download))) == (200, 12 << 18)
                with fails("closed"): list(download)
                with cluster.stream("GET", "/events", headers={"Last-Event-ID": "6"}) as events:
                    assert [events.next_event(), events.next_event()] == [("tick", "tick 7", "7"), ("tick", "tick 8", "8")]
                    cluster.ceph("module reload streams_py")
                    with fails("reloaded"): list(iter(events.next_event, None))
                    with fails("reloaded"): events.next_event()
                cluster.stream("GET", "/events")
            """;

        var run = await ToolRun.RunAsync(SdkDirectory.Of("python"), "python3", "-B", "-c", script);

        Assert.True(run.ExitCode == 0, run.Everything);
    }

    [Fact]
    public async Task A_JavaScript_test_reads_bytes_and_events()
    {
        Require.Runtime("node");
        var script = $$"""
            import assert from 'node:assert/strict';
            import { Cluster } from '{{SdkDirectory.Of("javascript")}}/testing.mjs';
            const cluster = await Cluster.start('{{RepositoryFolder.File("tests/assets/modules/streams_js")}}');
            const measure = async (stream) => Buffer.concat(await Array.fromAsync(await stream)).length;
            assert.deepEqual(await cluster.request('GET', '/hello'), { status: 200, text: 'hello' });
            const echo = await cluster.request('POST', '/echo', Uint8Array.of(255, 0), { headers: { 'X-Module-A': '1', Cookie: 'a=b' } });
            assert.deepEqual([...echo.body], [255, 0]);
            assert.deepEqual(echo.headers, { 'content-type': 'application/octet-stream', 'x-module-seen': 'x-module-a' });
            assert.equal(await measure(cluster.stream('GET', '/generated/12')), 12 << 18);
            await assert.rejects(measure(cluster.stream('GET', '/generated/12?fail')), /the generator broke/);
            {
              await using events = await cluster.stream('GET', '/events');
              assert.deepEqual(await events.nextEvent(), { event: 'tick', data: 'tick 1', id: '1' });
            }
            assert.equal((await cluster.request('GET', '/hello')).status, 200);
            await cluster.close();
            """;

        var run = await ToolRun.RunAsync(_folder, "node", "--input-type=module", "-e", script);

        Assert.True(run.ExitCode == 0, run.Everything);
    }
}
