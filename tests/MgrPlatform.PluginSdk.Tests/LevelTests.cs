using System.ComponentModel.DataAnnotations;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Testing;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>The same module at each level.</summary>
public sealed class LevelTests : IDisposable
{
    private readonly string _manifest = Path.GetTempFileName();

    public void Dispose() => File.Delete(_manifest);

    [Theory]
    [InlineData("0.6", """{"url":"u","since":"01/31/2026"}""")]
    [InlineData("0.7", """{"url":"u","token":"t","since":"2026-01-31"}""")]
    public async Task Every_kind_of_reply_has_the_form_of_the_level(string level, string json)
    {
        await using var host = await StartAsync(level);

        Assert.Equal(json, JsonNode.Parse((await host.CommandAsync("hook")).Output)!.ToJsonString());
        Assert.Equal(json, (await host.RemoteAsync("show"))!.ToJsonString());
        foreach (var (path, body) in new[] { ("/hook", json), ("/result", json), ("/sequence", $"[{json}]") })
        {
            Assert.Equal(body, Encoding.UTF8.GetString((await host.RequestAsync("GET", path)).Body));
        }
    }

    [Theory]
    [InlineData("0.6", 200)]
    [InlineData("0.7", 400)]
    public async Task The_level_decides_whether_input_is_validated(string level, int status)
    {
        await using var host = await StartAsync(level);

        Assert.Equal(status, (await host.RequestAsync("POST", "/hook?tries=1", "{}")).Status);
        Assert.Equal(status, (await host.RequestAsync("POST", "/hook?tries=9", """{"url": "u"}""")).Status);
    }

    [Theory]
    [InlineData("0.6", "notes")]
    [InlineData("0.7", "warnings")]
    public async Task The_level_decides_whether_a_signature_is_an_error(string level, string list)
    {
        await using var host = await StartAsync(level);

        Assert.Contains("Hooks.Failure", (string?)Assert.Single(host.Declarations[list]!.AsArray()), StringComparison.Ordinal);
    }

    private Task<TestHost<Hooks>> StartAsync(string level)
    {
        File.WriteAllText(_manifest, $$"""{"name": "hooks", "language": "dotnet", "level": "{{level}}"}""");
        return TestHost.StartAsync<Hooks>(setup => setup.Manifest = _manifest);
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

        [ModuleRoute("GET", "/failure")]
        public static CommandReply Failure() => CommandReply.Success();
    }
}
