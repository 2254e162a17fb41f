using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rest.Routes;

/// <summary>Asks the host directly, so that the console can assess a change while the <c>preview</c> module is disabled.</summary>
internal static class AssessmentRoute
{
    public const string Path = RouteScope.Root + "/cluster/assessment";

    public static RestRoute Of(ModuleHost host) => new("POST", Path, "Assess commands without running them", async context =>
    {
        var body = await RequestBody.ReadObjectAsync(context);
        var (script, command) = (body.Text("script") ?? "", body["command"] as JsonObject ?? []);
        var prefix = command.Text("prefix");
        if (string.IsNullOrWhiteSpace(script) == string.IsNullOrWhiteSpace(prefix))
        {
            throw ProblemException.BadRequest(
                """send either {"script": "ceph osd out 3"} or {"command": {"prefix": "osd out", "ids": ["3"]}}""");
        }

        var change = new PreviewRequest
        {
            Script = script,
            Prefix = prefix,
            Arguments = command.Where(static member => member is { Key: not ("prefix" or "format"), Value: not null })
                .ToDictionary(static member => member.Key, static member => ValuesOf(member.Value!)),
            Input = Encoding.UTF8.GetBytes(body.Text("inbuf") ?? ""),
            Rebuilds = true,
        };
        await Responses.WriteAsync(context, (await host.PreviewAsync(change, context.RequestAborted)).Json);
    })
    {
        Body = Schemas.Object(
            [],
            ("script", "string", "commands, as in a shell script"),
            ("command", "object", "one command's prefix and arguments, in place of a script"),
            ("inbuf", "string", "input data, as with 'ceph -i'")),
    };

    private static IReadOnlyList<string> ValuesOf(JsonNode value) =>
        value is JsonArray list ? [.. list.Select(static one => $"{one}")] : [$"{value}"];
}
