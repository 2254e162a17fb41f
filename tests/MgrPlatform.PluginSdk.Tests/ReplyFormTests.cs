using System.ComponentModel.DataAnnotations;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class ReplyFormTests
{
    [Fact]
    public async Task Every_kind_of_reply_follows_the_attributes()
    {
        const string Json = """{"url":"u","token":"t","since":"2026-01-31"}""";
        await using var host = await FakeModuleHost.StartAsync<Hooks>();

        Assert.Equal(Json, JsonNode.Parse((await host.CommandAsync("hook")).Output)!.ToJsonString());
        Assert.Equal(Json, (await host.RemoteAsync("show"))!.ToJsonString());
        foreach (var (path, body) in new[] { ("/hook", Json), ("/result", Json), ("/sequence", $"[{Json}]") })
        {
            Assert.Equal(body, Encoding.UTF8.GetString((await host.RequestAsync("GET", path)).Body));
        }
    }

    [Fact]
    public async Task A_parameter_and_a_body_are_validated()
    {
        await using var host = await FakeModuleHost.StartAsync<Hooks>();

        Assert.Equal(400, (await host.RequestAsync("POST", "/hook?tries=1", "{}")).Status);
        Assert.Equal(400, (await host.RequestAsync("POST", "/hook?tries=9", """{"url": "u"}""")).Status);
    }

    public sealed class Hook
    {
        [Required]
        public string? Url { get; set; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Token { get; set; }

        public DateOnly Since { get; set; } = new(2026, 1, 31);
    }

    private sealed class Hooks : MgrModule
    {
        [ModuleCommand("hook", Permission = "r")]
        [ModuleRoute("GET", "/hook")]
        [RemoteMethod]
        public static Hook Show() => new() { Url = "u", Token = "t" };

        [ModuleRoute("GET", "/result")]
        public static IResult Result() => Results.Ok(Show());

        [ModuleRoute("GET", "/sequence")]
        public static IAsyncEnumerable<Hook> Sequence() => AsyncEnumerable.Repeat(Show(), 1);

        [ModuleRoute("POST", "/hook")]
        public static string Add(RouteRequest request, [Range(1, 3)] int tries) => $"{request.ReadJson<Hook>().Url} {tries}";
    }
}
