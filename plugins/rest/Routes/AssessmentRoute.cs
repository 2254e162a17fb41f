using System.Text;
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
        var script = body.Text("script");
        if (string.IsNullOrWhiteSpace(script))
        {
            throw ProblemException.BadRequest("no script given; send {\"script\": \"ceph osd out 3\"}");
        }

        var change = new PreviewRequest { Script = script, Input = Encoding.UTF8.GetBytes(body.Text("inbuf") ?? ""), Rebuilds = true };
        await Responses.WriteAsync(context, (await host.PreviewAsync(change, context.RequestAborted)).Json);
    })
    {
        Body = Schemas.Object(
            ["script"], ("script", "string", "commands, as in a shell script"), ("inbuf", "string", "input data, as with 'ceph -i'")),
    };
}
