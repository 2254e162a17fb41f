using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Tests;

/// <summary>The option <c>allowed_origins</c>.</summary>
public sealed class OriginTests
{
    private const string Allowed = "https://app.example.com";
    private const string Route = "module/files/routes/a";

    [Theory]
    [InlineData("OPTIONS", Route, Allowed, "", 204)]
    [InlineData("PUT", Route, Allowed, "Bearer", 200)]
    [InlineData("PUT", Route, "http://[::1]:8080", "Bearer", 200)]
    [InlineData("PUT", Route, Allowed, "", 401)]
    [InlineData("POST", Route, Allowed, "Basic", 401)]
    [InlineData("OPTIONS", Route, "https://app.example.com:444", "", 403)]
    [InlineData("PUT", Route, "http://app.example.com", "Bearer", 403)]
    [InlineData("PUT", Route, "null", "Bearer", 403)]
    [InlineData("GET", "module/other/routes/a", Allowed, "Bearer", 403)]
    [InlineData("GET", "module/files/openapi.json", Allowed, "Bearer", 403)]
    [InlineData("GET", "cluster/osd", Allowed, "Bearer", 403)]
    [InlineData("OPTIONS", "cluster/osd", Allowed, "", 403)]
    public async Task Only_an_allowed_origin_reaches_the_routes_of_its_module_and_never_with_stored_credentials(
        string method, string path, string origin, string scheme, int status)
    {
        await using var rest = await StartAsync("files=HTTPS://App.Example.com:443/,\nfiles=http://[::1]:8080");

        using var response = await SendAsync(rest, method, path, origin, scheme);

        Assert.Equal((status, status == 403 ? null : origin), ((int)response.StatusCode, Header(response, "Access-Control-Allow-Origin")));
        Assert.Null(Header(response, "Access-Control-Allow-Credentials"));
        if (status == 200)
        {
            Assert.Equal(["Origin", "Accept"], response.Headers.Vary);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("files=*")]
    [InlineData("*=" + Allowed)]
    [InlineData(Allowed)]
    [InlineData("files=" + Allowed + "/page")]
    public async Task No_origin_is_allowed_by_default_or_by_an_invalid_entry(string option)
    {
        await using var rest = await StartAsync(option);

        using var response = await SendAsync(rest, "GET", Route, Allowed, "Bearer");

        Assert.Equal((HttpStatusCode.Forbidden, option != ""), (response.StatusCode, rest.Host.Health.ContainsKey("REST_OPTION_IGNORED")));
    }

    private static string? Header(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? values.Single() : null;

    private static async Task<HttpResponseMessage> SendAsync(RestFixture rest, string method, string path, string origin, string scheme)
    {
        var key = $"page:{(await rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "page" })).Output}";
        using var request = new HttpRequestMessage(new HttpMethod(method), $"/api/v2/{path}")
        {
            Headers = { { "Origin", origin }, { "Sec-Fetch-Site", "cross-site" }, { "Access-Control-Request-Method", "PUT" } },
        };
        request.Headers.Authorization = scheme.Length == 0
            ? null
            : new AuthenticationHeaderValue(scheme, scheme == "Basic" ? Convert.ToBase64String(Encoding.UTF8.GetBytes(key)) : key);
        return await rest.Client.SendAsync(request, TestContext.Current.CancellationToken);
    }

    private static Task<RestFixture> StartAsync(string option) => RestFixture.StartAsync(
        setup =>
        {
            setup.Options["allowed_origins"] = option;
            setup.AnswerRoute = static _ => new RouteCallResult(200, new Dictionary<string, string> { ["vary"] = "Accept" }, []);
        },
        withKey: false);
}
