using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using static MgrPlatform.Plugins.Rest.Tests.RestFixture;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class KeyTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("auth_key_create")]
    [InlineData("auth_key_delete")]
    [InlineData("enable_auth")]
    public async Task Commands_that_grant_or_revoke_access_need_every_capability(string prefix)
    {
        await using var rest = await StartAsync(withKey: false);

        var declared = rest.Host.Declarations["commands"]!.AsArray().Single(command => $"{command!["cmd"]}".Split(' ')[0] == prefix);

        Assert.Equal("*", (string?)declared!["perm"]);
    }

    [Theory]
    [InlineData("deploy", false)]
    [InlineData("deploy-2", true)]
    public async Task A_key_that_is_created_during_the_write_of_another_is_checked_against_it(string name, bool sharesIdentity)
    {
        var (monitors, writing) = (new TaskCompletionSource(), new TaskCompletionSource());
        await using var rest = await StartAsync(
            setup => setup.BeforeStoreWrite = key =>
                key.StartsWith("keys", StringComparison.Ordinal) && writing.TrySetResult() ? monitors.Task : Task.CompletedTask,
            withKey: false);
        var first = rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "deploy", ["read_only"] = true });
        await writing.Task.WaitAsync(Limit, Token);

        var second = rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = name, ["identity"] = "deploy" });
        await Eventually.SeeAsync(() => second.IsCompleted || rest.Host.WaitingTransactions > 0, static seen => seen, "it has run", Token);
        monitors.SetResult();

        Assert.Equal(sharesIdentity ? -ErrorCode.Invalid : -ErrorCode.Exists, (await second).Code);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(rest.ClientWith($"deploy:{(await first).Output}"), "session"));
    }

    [Theory]
    [InlineData("retired")]
    [InlineData("wall")]
    public async Task A_stale_key_does_not_lock_out_a_valid_key_from_the_same_address(string staleName)
    {
        await using var rest = await StartAsync(withKey: false);
        var valid = await rest.NewKeyAsync("wall");
        var stale = rest.ClientWith($"{staleName}:oldkey");

        for (var i = 0; i < 120; i++)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(stale, "session"));
        }

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(valid, "session"));
    }

    [Fact]
    public async Task Guessing_one_name_is_refused_for_a_minute_and_affects_no_other_name_and_no_key_in_use()
    {
        var time = new ManualTimeProvider();
        await using var rest = await StartAsync(options => options.Time = time);
        var other = await rest.NewKeyAsync("other");
        await rest.GetAsync("session");

        for (var i = 0; i < 10; i++)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(rest.ClientWith($"ada:guess{i}"), "session"));
        }

        Assert.Equal(HttpStatusCode.TooManyRequests, await StatusAsync(rest.ClientWith("ada:another"), "session"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(other, "session"));
        await rest.GetAsync("session");
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(rest.ClientWith("ada:another"), "session"));
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task Guessing_many_names_is_limited_and_logged_at_a_limited_rate_without_secrets()
    {
        var secret = string.Concat(Enumerable.Repeat("0123456789abcdef", 4));
        await using var rest = await StartAsync(static options => options.Time = new ManualTimeProvider(), withKey: false);

        // Mistakes put the key where the name belongs.
        foreach (var token in Enumerable.Range(0, 98).Select(i => $"name{i}:{secret}").Prepend(secret).Prepend($"{secret}:ada"))
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(rest.ClientWith(token), "session"));
        }

        Assert.Equal(HttpStatusCode.TooManyRequests, await StatusAsync(rest.ClientWith("last:guess"), "session"));
        await rest.Host.StopAsync();
        var logged = rest.Host.Log.Select(static line => line.Message)
            .Where(static line => line.StartsWith("Authentication failed", StringComparison.Ordinal)).ToList();
        Assert.Equal(10, logged.Count);
        Assert.Contains("Authentication failed for key 'name0' from 127.0.0.1", logged);
        Assert.DoesNotContain(rest.Host.Log, static line => line.Message.Contains("0123456789", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Basic_authentication_works_and_that_of_a_proxy_does_not_hide_the_key_headers()
    {
        static AuthenticationHeaderValue Basic(string text) => new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(text)));
        await using var rest = await StartAsync();
        var client = await rest.NewKeyAsync("bob");

        client.DefaultRequestHeaders.Authorization = Basic(client.DefaultRequestHeaders.Authorization!.Parameter!);
        rest.Client.DefaultRequestHeaders.Authorization = Basic("proxy:password");

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(client, "session"));
        Assert.Equal("ada", (string?)(await rest.GetAsync("session"))["name"]);
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", "not-base64");
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(client, "session"));
    }

    [Fact]
    public async Task Deleting_a_key_ends_its_event_stream_and_no_other()
    {
        // With a clock that stands still, no keep-alive can be what ends the stream.
        await using var rest = await StartAsync(static options => options.Time = new ManualTimeProvider(), withKey: false);
        using var deleted = await ListenAsync(await rest.NewKeyAsync("old"));
        using var kept = await ListenAsync(await rest.NewKeyAsync("new"));

        await rest.Host.CommandAsync("auth_key_delete", new JsonObject { ["key_name"] = "old" });

        Assert.Equal("\n", await deleted.ReadToEndAsync(Token).WaitAsync(Limit, Token));
        await rest.Host.NotifyAsync(NotifyType.Health);
        Assert.Equal("", await kept.ReadLineAsync(Token));
        Assert.Equal("id: 1", await kept.ReadLineAsync(Token));
    }

    [Fact]
    public async Task Enabling_authentication_ends_the_streams_that_were_opened_without_a_key()
    {
        await using var rest = await StartAsync(
            static options => (options.Time, options.Options["enable_auth"]) = (new ManualTimeProvider(), "false"), withKey: false);
        using var stream = await ListenAsync(rest.ClientWith("none"));

        await rest.Host.SetOptionAsync("enable_auth", "true");

        Assert.Equal("\n", await stream.ReadToEndAsync(Token).WaitAsync(Limit, Token));
    }

    [Fact]
    public async Task One_key_cannot_take_all_event_streams_and_neither_can_all_read_only_keys()
    {
        await using var rest = await StartAsync(withKey: false);
        List<StreamReader> streams = [];
        foreach (var name in (string[])["a", "b", "c"])
        {
            var client = await rest.NewKeyAsync(name, isReadOnly: true);
            for (var i = 0; i < 16; i++)
            {
                streams.Add(await ListenAsync(client));
            }

            Assert.Equal(HttpStatusCode.TooManyRequests, await StatusAsync(client, "events?type=health"));
        }

        var fourth = await rest.NewKeyAsync("d", isReadOnly: true);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(fourth, "events?type=health"));
        streams.Add(await ListenAsync(await rest.NewKeyAsync("full")));
        streams.ForEach(static stream => stream.Dispose());
    }

    [Theory]
    [InlineData("PATCH", "cluster/osd_config", """{"noup": true}""", "'osd set' key=noup")]
    [InlineData("POST", "cluster/pool", """{"name": "new", "pg_num": 8}""", "'osd pool create' pool=new pg_num=8 pgp_num=8")]
    [InlineData("PATCH", "cluster/pool/2", """{"size": 2}""", "'osd pool set' pool=data var=size val=2")]
    [InlineData("DELETE", "cluster/pool/2", null, "'osd pool delete' pool=data pool2=data yes_i_really_really_mean_it=true")]
    [InlineData("PATCH", "cluster/osd/0", """{"in": false}""", "'osd out' ids=0")]
    [InlineData("POST", "cluster/osd/0/command/scrub", null, "'osd scrub' who=0")]
    [InlineData("POST", "command/webhook/add", """{"url": "http://a:b@c", "tags": ["x", "y"]}""", "'webhook add' url=*** tags=x,y")]
    public async Task Every_change_names_its_key_and_its_target_in_the_audit_log(string method, string path, string? body, string command)
    {
        await using var rest = await StartAsync();

        await rest.SendAsync(method, path, body);

        var sent = rest.Host.ClusterLog.Where(static line => !line.Contains("failed with error", StringComparison.Ordinal));
        Assert.Equal([$"[info] rest: key 'ada' sends {command}"], sent);
    }

    [Theory]
    [InlineData("rebound.example", "", HttpStatusCode.Forbidden)]
    [InlineData("localhost.example", "", HttpStatusCode.Forbidden)]
    [InlineData("localhost:8002", "", HttpStatusCode.OK)]
    [InlineData("127.0.0.1", "", HttpStatusCode.OK)]
    [InlineData("[::1]:8002", "", HttpStatusCode.OK)]
    [InlineData("Ceph.example:443", "other.example, ceph.example", HttpStatusCode.OK)]
    [InlineData("rebound.example", "ceph.example", HttpStatusCode.Forbidden)]
    [InlineData("any.example", "*", HttpStatusCode.OK)]
    public async Task Without_authentication_only_known_host_names_are_served(string host, string allowed, HttpStatusCode expected)
    {
        await using var rest = await StartAsync(
            options => (options.Options["enable_auth"], options.Options["allowed_hosts"]) = ("false", allowed), withKey: false);
        rest.Client.DefaultRequestHeaders.Host = host;

        Assert.Equal(expected, (await rest.SendAsync("GET", "session")).Status);
    }

    private static async Task<StreamReader> ListenAsync(HttpClient client)
    {
        var reader = new StreamReader(await client.GetStreamAsync("events?type=health", Token));
        Assert.Equal(": listening", await reader.ReadLineAsync(Token));
        return reader;
    }
}
