using System.Text;
using System.Text.Json.Nodes;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary><c>module check-option</c>, and the same rules in <c>module options</c>.</summary>
public sealed class OptionReviewTests
{
    [Fact]
    public async Task Only_text_whose_name_suggests_a_secret_is_sensitive()
    {
        await using var host = await PackageHost.StartAsync();
        Dictionary<string, bool> expected = new()
        {
            ["mgr/other/db_pwd"] = true,
            ["mgr/other/Password"] = true,
            ["mgr/other/token_url"] = true,
            ["mgr/other/key_file"] = false,
            ["mgr/other/greeting"] = false,
            ["rgw-keystone-admin-password"] = true,
            ["rgw_keystone_token_cache_size"] = false,
            ["auth_allow_insecure_global_id_reclaim"] = false,
        };

        foreach (var (name, isSensitive) in expected)
        {
            var check = JsonNode.Parse(await host.AskAsync($"module check-option {name} --format json"))!;
            Assert.Equal((name, isSensitive), (name, (bool)check["sensitive"]!));
        }
    }

    [Fact]
    public async Task A_value_that_lifts_a_sandbox_or_is_invalid_gets_a_warning()
    {
        const string Key = "mgr/hello/sandbox";
        const string Invalid = $"the option {Key} has an invalid value";
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", fields: """ "sandbox": false """));
        Assert.Equal("sensitive: no", await CheckAsync("off"));

        await host.Test.Backend.SetOptionAsync(Key, "on", TestContext.Current.CancellationToken);

        Assert.Equal("sensitive: no", await CheckAsync("{}"));
        Assert.Matches($"^sensitive: no\nwarning: the option {Key} is invalid[^\n]*$", await CheckAsync("{"));
        Assert.Matches("\nunsafe: Module 'hello' would lose its sandbox, because .* is 'off'", await CheckAsync("off"));
        Assert.Matches("\nunsafe: .* asks for no sandbox", await CheckAsync(""));
        Assert.Matches($"\nunsafe: .*\nwarning: {Invalid}", await CheckAsync("nonsense"));

        await host.Test.Backend.SetOptionAsync(Key, "nonsense", TestContext.Current.CancellationToken);

        var options = JsonNode.Parse(await host.AskAsync("module options hello --format json"))!.AsArray();
        Assert.StartsWith(Invalid, Assert.Single(options.Select(static option => (string?)option!["problem"]).OfType<string>()));

        Task<string> CheckAsync(string value) => host.AskAsync($"module check-option {Key}", Encoding.UTF8.GetBytes(value));
    }
}
