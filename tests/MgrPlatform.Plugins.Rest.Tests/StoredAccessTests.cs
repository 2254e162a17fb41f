using System.Net;
using System.Text.Json.Nodes;
using static MgrPlatform.Plugins.Rest.Tests.RestFixture;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class StoredAccessTests
{
    // Stored samples of format 1.
    private const string Enabled = """{"format":1,"enabled":true}""";
    private const string Disabled = """{"format":1,"enabled":false}""";

    [Theory]
    [InlineData("false", null, Disabled, HttpStatusCode.OK)]
    [InlineData("false", Disabled, Disabled, HttpStatusCode.OK)]
    [InlineData("true", null, Enabled, HttpStatusCode.Unauthorized)]
    [InlineData("true", Disabled, Enabled, HttpStatusCode.Unauthorized)]
    [InlineData("false", Enabled, Enabled, HttpStatusCode.Unauthorized)]
    [InlineData("false", "x", "x", HttpStatusCode.Unauthorized)]
    public async Task The_option_of_an_earlier_version_is_adopted_once(string option, string? before, string after, HttpStatusCode expected)
    {
        await using var rest = await StartAsync(
            setup =>
            {
                setup.Options["enable_auth"] = option;
                if (before is not null)
                {
                    setup.Store["auth"] = before;
                }
            },
            withKey: false);

        Assert.Equal((expected, after), ((await rest.SendAsync("GET", "session")).Status, rest.Host.Store["auth"]));
    }

    [Fact]
    public async Task The_option_enables_authentication_and_cannot_disable_it_again()
    {
        await using var rest = await StartAsync(static setup => setup.Options["enable_auth"] = "false", withKey: false);

        await rest.Host.SetOptionAsync("enable_auth", "true");
        await rest.Host.UntilAsync(static host => host.Store["auth"] == Enabled);
        await rest.Host.SetOptionAsync("enable_auth", "false");
        await rest.Host.UntilAsync(static host => host.Log.Any(line => line.Message.Contains("still required", StringComparison.Ordinal)));
        Assert.Equal(HttpStatusCode.Unauthorized, (await rest.SendAsync("GET", "session")).Status);

        await rest.Host.CommandAsync("enable_auth", new JsonObject { ["val"] = "false" });
        Assert.Equal(HttpStatusCode.OK, (await rest.SendAsync("GET", "session")).Status);
    }

    [Theory]
    [InlineData("keys/old", false)]
    [InlineData("read-only-keys/old", true)]
    public async Task A_stored_key_without_a_format_keeps_its_rights_until_it_is_deleted(string place, bool isReadOnly)
    {
        await using var rest = await StartAsync(setup => setup.Store[place] = """
            {"created":"2026-01-01T00:00:00Z","salt":"c2FsdA==","hash":"47PBxHT28nFKexBiI5izskR4oQ2j2Bv1i3QL/DcxL7E=","iterations":20000}
            """);
        var client = rest.ClientWith("old:sample");

        var session = JsonNode.Parse(await client.GetStringAsync("session", TestContext.Current.CancellationToken))!;
        await rest.Host.CommandAsync("auth_key_delete", new JsonObject { ["key_name"] = "old" });

        Assert.Equal(isReadOnly, (bool)session["read_only"]!);
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(client, "session"));
    }

    [Fact]
    public async Task Damaged_keys_are_named_and_refused_and_the_others_work()
    {
        string[] records = ["x", "[]", "{}", """{"salt": "?"}""", """{"salt": "", "hash": "", "iterations": 2000000000}"""];
        await using var rest = await StartAsync(setup =>
        {
            foreach (var (index, record) in records.Index())
            {
                setup.Store[$"keys/old{index}"] = record;
            }

            (setup.Store["read-only-keys/old0"], setup.Store["keys/old0/a"]) = ("x", "x");
        });

        var listed = JsonNode.Parse((await rest.Host.CommandAsync("auth_key_list")).Output)!;

        Assert.Null(listed["ada"]!["error"]);
        await rest.GetAsync("session");
        foreach (var name in records.Select(static (_, index) => $"old{index}").Append("old0/a"))
        {
            Assert.Contains($"auth_key_delete {name}", $"{listed[name]!["error"]}", StringComparison.Ordinal);
            Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(rest.ClientWith($"{name}:nobody"), "session"));
            await rest.Host.CommandAsync("auth_key_delete", new JsonObject { ["key_name"] = name });
        }

        Assert.Single(JsonNode.Parse((await rest.Host.CommandAsync("auth_key_list")).Output)!.AsObject());
    }
}
