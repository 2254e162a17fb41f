using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;

namespace MgrPlatform.Plugins.Rest.Tests;

/// <summary>Tries each kind of key with every method on every path of the route table.</summary>
[Trait("tier", "slow")]
public sealed class KeyMatrixTests
{
    private const string Quotas = "/api/v2/module/quotas";
    private const int Admitted = 0;

    private static readonly string[] Methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

    /// <summary>The paths that a read-only key cannot even read. The events need a list of types that leaves out the cluster log.</summary>
    private static readonly string[] Private =
    [
        "/api/v2/cluster/config", "/api/v2/cluster/config/1", "/api/v2/cluster/sync_object/config", "/api/v2/cluster/log", "/api/v2/events",
        $"{Quotas}/action", "/api/v2/module/other/action",
    ];

    /// <summary>Paths below mounts, whose first segment is the mount's permission.</summary>
    private static readonly string[] Mounted = ["r/a.b/c%2Fd", "%72/x", "r%2Fx/y", "rw/", "rw//r", "%61dmin/x"];

    /// <summary>Some parser would resolve each of these to another path, so none may reach a module.</summary>
    private static readonly string[] Dotted = ["r/../admin", "r/%2e%2E/admin", "r/..%2Fadmin", "r/x%5C..", "r/./x"];

    private readonly ManualTimeProvider _time = new(DateTimeOffset.UtcNow);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="arguments">Those of <c>auth_key_create</c>. The clock advances by a minute before the key is used.</param>
    /// <param name="rights">
    /// The permissions of the routes that the key may call, <c>cluster</c> if it is not only for <c>quotas</c>, and <c>prefix</c> if it has
    /// one. Null if the key is invalid.
    /// </param>
    [Theory]
    [InlineData(null, null)]
    [InlineData("""{"expires": "1m"}""", null)]
    [InlineData("""{"expires": "1m", "read_only": true}""", null)]
    [InlineData("""{"expires": "1m", "module": "quotas"}""", null)]
    [InlineData("""{"expires": "1m", "admin_of": "quotas"}""", null)]
    [InlineData("{}", "cluster r rw admin")]
    [InlineData("""{"expires": "1d", "identity": "ops"}""", "cluster r rw admin")]
    [InlineData("""{"read_only": true}""", "cluster r")]
    [InlineData("""{"read_only": true, "expires": "1d"}""", "cluster r")]
    [InlineData("""{"module": "quotas"}""", "r rw")]
    [InlineData("""{"module": "quotas", "identity": "ada"}""", "r rw")]
    [InlineData("""{"module": "quotas", "read_only": true}""", "r")]
    [InlineData("""{"module": "quotas", "read_only": true, "identity": "red"}""", "r")]
    [InlineData("""{"module": "quotas", "path_prefix": "/r"}""", "prefix r")]
    [InlineData("""{"admin_of": "quotas"}""", "r rw admin")]
    [InlineData("""{"admin_of": "quotas", "path_prefix": "/admin"}""", "prefix admin")]
    public async Task A_key_is_admitted_exactly_where_it_has_a_right(string? arguments, string? rights)
    {
        await using var rest = await StartAsync();
        var paths = rest.Host.Module.Routes(requests: null!, Token, Token).SelectMany(static route => Examples(route.Path))
            .Concat(Private).Concat(["/", "/nowhere"]).Concat(Mounted.Concat(Dotted).Select(static path => $"{Quotas}/routes/{path}"))
            .Distinct().ToList();
        Assert.Contains($"{Quotas}/routes/admin", paths);
        List<string> wrong = [];

        // A key for a module is throttled after a burst, so each batch gets its own.
        var requests = paths.SelectMany(static _ => Methods, static (path, method) => (Path: path, Method: method));
        foreach (var (index, batch) in requests.Chunk(KeyThrottle.Burst).Index())
        {
            var client = rest.ClientWith(arguments is null ? "ada:wrong" : await CreateAsync(rest, $"key{index}", arguments));
            _time.Advance(TimeSpan.FromMinutes(1));
            foreach (var (path, method) in batch)
            {
                var asWritten = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
                var url = new Uri(client.BaseAddress!.GetLeftPart(UriPartial.Authority) + path, asWritten);
                using var request = new HttpRequestMessage(new HttpMethod(method), url);
                using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
                var status = (int)response.StatusCode;
                var expected = rights is null ? 401 : Allows(rights.Split(' '), method, path) ? Admitted : 403;
                var isRight = rights is not null && Array.Exists(Dotted, path.EndsWith)
                    ? status is 400 or 403
                    : (status is 401 or 403 or 429 ? status : Admitted) == expected;
                if (!isRight)
                {
                    wrong.Add($"{method} {path}: {status}");
                }
            }
        }

        Assert.Empty(wrong);
    }

    private static bool Allows(string[] rights, string method, string path)
    {
        var hasCluster = rights.Contains("cluster");
        if (path.Split('/') is [_, _, _, "module", var module, "routes", var first, ..])
        {
            var permission = PermissionOf(first);

            // No route has the method OPTIONS, so it gets status 405 from a key that may use the path at all.
            var mayUsePath = hasCluster
                || (module == "quotas" && (rights.Contains(Uri.UnescapeDataString(first)) || !rights.Contains("prefix")));
            return mayUsePath && (method == "OPTIONS" || rights.Contains(permission));
        }

        var isRead = method is "GET" or "HEAD";
        return hasCluster ? rights.Contains("admin") || (isRead && !Private.Contains(path)) : isRead && path == $"{Quotas}/openapi.json";
    }

    private static string PermissionOf(string segment) => Uri.UnescapeDataString(segment) is ("r" or "admin") and var name ? name : "rw";

    private static IEnumerable<string> Examples(string pattern) => pattern.Split('/').Skip(1).Aggregate(
        (IEnumerable<string>)[""],
        static (parents, segment) => parents.SelectMany(
            _ => segment switch
            {
                "{name}" => ["quotas", "other"],
                "{**path}" => ["r", "rw", "admin"],
                "{**words}" => ["fs/status"],
                ['{', ..] => ["1"],
                _ => (string[])[segment],
            },
            static (parent, value) => $"{parent}/{value}"));

    private static async Task<string> CreateAsync(RestFixture rest, string name, string arguments)
    {
        var command = JsonNode.Parse(arguments)!.AsObject();
        command["key_name"] = name;
        var created = await rest.Host.CommandAsync("auth_key_create", command);
        Assert.True(created.IsSuccess, created.Status);
        return $"{name}:{created.Output}";
    }

    private Task<RestFixture> StartAsync() => RestFixture.StartAsync(setup =>
    {
        setup.Time = _time;
        var otherCommands = setup.AnswerCommand!;
        setup.AnswerCommand = (target, command) => (string?)command["prefix"] == "module ls"
            ? CommandReply.Success("""[{"name": "quotas", "state": "running"}]""")
            : otherCommands(target, command);

        // The path begins with its permission. The manager decides by what rest reports about the key; see RouteCallsTests and MountTests.
        setup.AnswerRoute = static call => (PermissionOf(call.Path.Split('/')[1]), call) switch
        {
            ("admin", { KeyKind: not (ApiKeyKind.Full or ApiKeyKind.ModuleAdmin) }) =>
                throw new ModuleCallException(-ErrorCode.PermissionDenied, "only for administrators"),
            (not "r", { MayWrite: false }) => throw new ModuleCallException(-ErrorCode.AccessDenied, "needs write permission"),
            _ => new RouteCallResult(200, new Dictionary<string, string>(), []),
        };
    });
}
