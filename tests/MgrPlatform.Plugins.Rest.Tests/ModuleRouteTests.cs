using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Tests;

/// <summary>The routes that other modules declare.</summary>
public sealed class ModuleRouteTests
{
    private const string Root = "/api/v2/module/flaps/routes";

    private const string Features = """
        {"flaps": {"routes": [{"method": "GET", "path": "/osds/{id}", "desc": "One OSD", "perm": "r"},
                              {"method": "PUT", "path": "/osds/{id}", "desc": "", "perm": "rw", "body_schema":
                               {"properties": {"next": {"$ref": "#"}, "other": {"$ref": "other.json"}}}},
                              {"method": "POST", "path": "/reset", "desc": "Forget", "perm": "rw"}]}}
        """;

    private readonly ConcurrentQueue<RouteCall> _calls = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_request_reaches_the_module_with_its_path_query_and_body_and_without_credentials()
    {
        await using var rest = await StartAsync(static _ => Result(201, "made", ("content-type", "text/csv"), ("X-Module-Job", "7")));
        using var request = new HttpRequestMessage(HttpMethod.Put, $"{Root}/osds/a%2Fb%252F%C3%A9?tag=1&tag=x%26y")
        {
            Content = new ByteArrayContent([0, 255]) { Headers = { { "Content-Type", "image/png" } } },
            Headers =
            {
                { "Authorization", "Basic cHJveHk6cGFzcw==" }, { "Cookie", "a=b" }, { "X-Forwarded-Access-Token", "t" },
                { "X-Module-Tag", "blue" }, { "If-Match", "\"1\"" },
            },
        };

        using var response = await rest.Client.SendAsync(request, Token);

        var call = Assert.Single(_calls);
        Assert.Equal(("flaps", "PUT", "/osds/a%2Fb%252F%C3%A9", "ada"), (call.Module, call.Method, call.Path, call.Caller));
        Assert.Equal(("tag=1&tag=x%26y", rest.Client.BaseAddress!.GetLeftPart(UriPartial.Authority)), (call.QueryText, call.Origin));
        Assert.Equal([0, 255], call.Body.ToArray());
        Assert.Equal(["content-type", "if-match", "x-module-tag"], call.Headers.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((HttpStatusCode.Created, "made"), (response.StatusCode, await response.Content.ReadAsStringAsync(Token)));
        Assert.Equal(("text/csv", "7"), (Header(response, "content-type"), Header(response, "x-module-job")));
    }

    [Fact]
    public async Task A_request_without_a_key_never_reaches_the_module()
    {
        await using var rest = await StartAsync(static _ => Result(200));

        Assert.Equal(HttpStatusCode.Unauthorized, await RestFixture.StatusAsync(rest.ClientWith("ada:wrong"), $"{Root}/osds/1"));
        Assert.Empty(_calls);
    }

    [Fact]
    public async Task A_module_cannot_set_cookies_or_weaken_the_sandbox()
    {
        string[] refused =
        [
            "set-cookie", "refresh", "link", "clear-site-data", "access-control-allow-origin", "service-worker-allowed", "alt-svc",
            "www-authenticate", "transfer-encoding", "strict-transport-security",
        ];
        string[] replaced = ["content-security-policy", "x-content-type-options", "cache-control", "content-length"];
        await using var rest = await StartAsync(_ => Result(200, "<b>", [.. refused.Concat(replaced).Select(static name => (name, "1"))]));

        using var response = await rest.Client.GetAsync($"{Root}/osds/1", Token);

        Assert.All(refused, name => Assert.Null(Header(response, name)));
        Assert.StartsWith("sandbox; default-src 'none';", Header(response, "content-security-policy"), StringComparison.Ordinal);
        Assert.Equal(["nosniff", "no-store", "3"], replaced[1..].Select(name => Header(response, name)));
    }

    [Theory]
    [InlineData("content-type", "text/html; charset=UTF-8", "text/html; charset=utf-8")]
    [InlineData("content-type", "Text/JavaScript", "text/plain")]
    [InlineData("content-type", "application/x-ecmascript; a=b", "text/plain")]
    [InlineData("content-type", "multipart/x-mixed-replace; boundary=a", "application/octet-stream")]
    [InlineData("content-type", "text/plain, text/javascript", null)]
    [InlineData("location", "/jobs/1?a=../b", Root + "/jobs/1?a=../b")]
    [InlineData("location", "//example.org/", Root + "//example.org/")]
    [InlineData("location", "https://example.org/", null)]
    [InlineData("location", "/../../../cluster/command", null)]
    [InlineData("location", "/%2e%2E/x", null)]
    [InlineData("location", @"/a\..\..\x", null)]
    [InlineData("location", "/.. ", null)]
    [InlineData("location", "/tenants/a b", Root + "/tenants/a%20b")]
    [InlineData("link", "</a?p=2>; rel=\"next\",<?p=9>;rel=last", $"<{Root}/a?p=2>; rel=\"next\", <?p=9>; rel=last")]
    [InlineData("link", "<https://example.org/>; rel=next, </../x>; rel=up, </a>; anchor=\"/x\"; rel=prev", $"<{Root}/a>; rel=prev")]
    [InlineData("etag", "a\r\nSet-Cookie: a=b", null)]
    [InlineData("x-module-name", "é", null)]
    public async Task A_response_header_is_made_harmless_or_the_response_is_refused(string name, string value, string? expected)
    {
        await using var rest = await StartAsync(_ => Result(201, "", (name, value)));

        using var response = await rest.Client.GetAsync($"{Root}/osds/1", Token);

        Assert.Equal(expected is null ? HttpStatusCode.BadGateway : HttpStatusCode.Created, response.StatusCode);
        Assert.Equal(expected ?? (name == "content-type" ? "application/problem+json" : null), Header(response, name));
    }

    [Theory]
    [InlineData("GET", 404, "")]
    [InlineData("GET", 204, "ignored")]
    [InlineData("HEAD", 200, "ignored")]
    [InlineData("HEAD", 404, "ignored")]
    public async Task A_response_without_a_body_stays_empty(string method, int status, string body)
    {
        await using var rest = await StartAsync(_ => Result(status, body));

        Assert.Equal(((HttpStatusCode)status, null), await rest.SendAsync(method, "module/flaps/routes"));
        Assert.Equal(("GET", "/"), (Assert.Single(_calls).Method, _calls.Single().Path));
    }

    [Theory]
    [InlineData(2, HttpStatusCode.NotFound, "allow", null)]
    [InlineData(95, HttpStatusCode.MethodNotAllowed, "allow", "GET, PUT")]
    [InlineData(11, HttpStatusCode.ServiceUnavailable, "retry-after", "1")]
    [InlineData(110, HttpStatusCode.GatewayTimeout, "retry-after", null)]
    [InlineData(5, HttpStatusCode.InternalServerError, "retry-after", null)]
    public async Task A_failed_call_gets_its_status_and_an_exception_keeps_its_text(
        int errno, HttpStatusCode expected, string header, string? value)
    {
        await using var rest = await StartAsync(_ => throw new ModuleCallException(-errno, "the reason"));

        using var response = await rest.Client.DeleteAsync($"{Root}/osds/1/", Token);

        Assert.Equal((expected, value), (response.StatusCode, Header(response, header)));
        Assert.Equal(errno != 5, (await response.Content.ReadAsStringAsync(Token)).Contains("the reason", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_method_that_no_route_can_have_gets_the_methods_of_its_path()
    {
        await using var rest = await StartAsync(static _ => Result(200));
        using var request = new HttpRequestMessage(HttpMethod.Options, $"{Root}/osds/1");

        using var response = await rest.Client.SendAsync(request, Token);

        Assert.Equal((HttpStatusCode.MethodNotAllowed, "GET, PUT"), (response.StatusCode, Header(response, "allow")));
        Assert.Empty(_calls);
    }

    [Fact]
    public async Task A_route_that_writes_needs_a_full_key_and_is_audited_whatever_its_method()
    {
        await using var rest = await StartAsync(static call =>
            call.Path == "/reset" && !call.MayWrite ? throw new ModuleCallException(-13, "needs write permission") : Result(200));
        var guest = await rest.NewKeyAsync("guest", isReadOnly: true);

        using var search = await guest.PostAsync($"{Root}/search", null, Token);
        Assert.Equal(HttpStatusCode.OK, search.StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, await RestFixture.StatusAsync(guest, $"{Root}/reset"));
        Assert.DoesNotContain(_calls, static call => call.MayWrite);

        Assert.Equal(HttpStatusCode.OK, await RestFixture.StatusAsync(rest.Client, $"{Root}/reset?token=secret"));
        Assert.Equal("key 'ada'", Assert.Single(_calls, static call => call.MayWrite).AuditName);
    }

    [Fact]
    public async Task A_path_with_dot_segments_is_refused()
    {
        await using var rest = await StartAsync(static _ => Result(200), isOpen: true);

        Assert.Contains(" 400 ", await SendRawAsync("GET /api/v2/module/x/../flaps/routes/reset HTTP/1.0\r\n"), StringComparison.Ordinal);
        Assert.Empty(_calls);

        async Task<string?> SendRawAsync(string head)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, rest.Client.BaseAddress!.Port, Token);
            await client.Client.SendAsync(Encoding.ASCII.GetBytes(head + "\r\n"), Token);
            using var reader = new StreamReader(client.GetStream());
            return await reader.ReadLineAsync(Token);
        }
    }

    [Fact]
    public async Task Requests_that_pile_up_for_one_module_do_not_block_another()
    {
        await using var rest = await StartAsync(static _ => Result(200), isOpen: true);
        List<TcpClient> unfinished = [];
        for (var i = 0; i < 1024; i++)
        {
            // The server sends '100 Continue' when it begins to read the body, so the request is counted by then.
            unfinished.Add(new TcpClient());
            await unfinished[i].ConnectAsync(IPAddress.Loopback, rest.Client.BaseAddress!.Port, Token);
            var head = $"PUT {Root}/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99999\r\nExpect: 100-continue\r\n\r\n";
            await unfinished[i].Client.SendAsync(Encoding.ASCII.GetBytes(head), Token);
            await unfinished[i].Client.ReceiveAsync(new byte[100], Token);
        }

        Assert.Equal(HttpStatusCode.ServiceUnavailable, await RestFixture.StatusAsync(rest.Client, $"{Root}/a"));
        Assert.Equal(HttpStatusCode.OK, await RestFixture.StatusAsync(rest.Client, "/api/v2/module/other/routes/a"));
        unfinished.ForEach(static client => client.Dispose());
    }

    [Fact]
    public async Task The_OpenAPI_document_describes_each_route()
    {
        await using var rest = await StartAsync(static _ => Result(200));

        var document = await rest.GetAsync("openapi.json");

        var paths = document["paths"]!;
        var one = paths[Root + "/osds/{id}"]!.AsObject();
        Assert.Equal(["get", "put"], one.Select(static operation => operation.Key));
        Assert.Equal(
            ("One OSD", "get_module_flaps_routes_osds_by_id", "id"),
            ($"{one["get"]!["summary"]}", $"{one["get"]!["operationId"]}", $"{one["get"]!["parameters"]![0]!["name"]}"));
        Assert.IsType<JsonObject>(paths[Root + "/reset"]!["post"]!["requestBody"]);
        const string Reference = """{"$ref":"#/components/schemas/flaps_put_osds_id_body"}""";
        Assert.Equal(Reference, one["put"]!["requestBody"]!["content"]!["application/json"]!["schema"]!.ToJsonString());
        Assert.Equal(
            $$$"""{"next":{{{Reference}}},"other":{}}""",
            document["components"]!["schemas"]!["flaps_put_osds_id_body"]!["properties"]!.ToJsonString());
    }

    private static RouteCallResult Result(int status, string body = "", params (string Name, string Value)[] headers) =>
        new(status, headers.ToDictionary(), Encoding.UTF8.GetBytes(body));

    private static string? Header(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values)
        || response.Content.Headers.NonValidated.TryGetValues(name, out values)
            ? values.ToString()
            : null;

    private Task<RestFixture> StartAsync(Func<RouteCall, RouteCallResult> reply, bool isOpen = false) => RestFixture.StartAsync(setup =>
    {
        setup.Documents["module_features"] = Features;
        setup.Options["enable_auth"] = isOpen ? "false" : "true";
        setup.AnswerRoute = call =>
        {
            _calls.Enqueue(call);
            return reply(call);
        };
    });
}
