using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Tests.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Routes;

public sealed class RouteDescriptionsTests
{
    private static readonly RouteDeclaration[] Declared = [new("GET", "/a", "", "admin")];

    [Theory]
    [InlineData(0, 0, 1, "\"204\"")]
    [InlineData(Errno.NotImplemented, 0, 1, "\"body_schema\"")]
    [InlineData(Errno.Invalid, -Errno.InputOutput, 2, "cannot describe its routes")]
    public async Task A_run_is_asked_on_demand_and_only_until_it_has_responded(int errno, int code, int calls, string text)
    {
        const string Declarations = """{"routes": [{"method": "PUT", "path": "/a", "body_schema": {}}]}""";
        await using var host = new FakeHost();
        host.Backend.Enable("m");
        var asked = 0;
        await host.RunAsync("m", Declarations, call =>
        {
            asked++;
            if (errno == 0)
            {
                call.Reply("""{"routes": {"PUT /a": {"responses": {"204": {}}}}}""");
            }
            else
            {
                call.Fail(new ModuleCallException(-errno, "refused"));
            }
        });
        var request = new CommandRequest(new() { ["prefix"] = "module routes", ["module"] = "m" }, default, CommandCaller.Local);
        var command = host.Get<FeatureRegistry>().Commands["module routes"];
        Assert.Equal(0, asked);

        await command(request, TestContext.Current.CancellationToken);
        var result = await command(request, TestContext.Current.CancellationToken);

        Assert.Equal((code, calls), (result.Code, asked));
        Assert.Contains(text, result.OutputText + result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public void A_description_adds_no_route_and_changes_no_permission()
    {
        var description = JsonElement.Parse("""{"routes": {"GET /a": {"perm": "r", "responses": {"204": {}}}, "GET /b": {}}}""");

        var routes = RouteDescriptions.Combine(Declared, description)["routes"]!;

        var expected = JsonNode.Parse("""[{"method": "GET", "path": "/a", "desc": "", "perm": "admin", "responses": {"204": {}}}]""")!;
        Assert.Equal(expected.ToJsonString(), routes.ToJsonString());
    }

    [Fact]
    public void A_description_that_would_break_the_OpenAPI_document_is_refused()
    {
        string[] descriptions =
        [
            "true", """{"a": 1, "a": 2}""", """{"a": "\ud800"}""", $$"""{"a": "{{new string('x', 3 << 20)}}"}""",
            $$"""{"a": {{new string('[', 50)}}{{new string(']', 50)}}}""",
        ];

        Assert.All(
            descriptions,
            static text => Assert.Throws<FormatException>(() => RouteDescriptions.Combine(Declared, JsonElement.Parse(text))));
    }
}
