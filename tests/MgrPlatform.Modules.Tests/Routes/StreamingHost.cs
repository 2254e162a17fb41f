using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Tests.Lifecycle;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Routes;

/// <summary>The module 'files', whose runner the test scripts, and a gateway that sends it frames.</summary>
public abstract class StreamingHost : IAsyncLifetime
{
    private const string Declarations = """
        {"routes": [{"method": "GET", "path": "/file"}, {"method": "POST", "path": "/file"},
                    {"method": "PUT", "path": "/file", "max_body_bytes": 3000000},
                    {"method": "PATCH", "path": "/file", "max_body_bytes": 10, "body_headers": ["Content-Range"]}]}
        """;

    private ModuleAgent _rest = null!;

    private protected FakeHost Host { get; } = new() { HasFrames = true };

    private protected ModuleAgent Files { get; private set; } = null!;

    private protected Action<FakeRunner.Call> Handler { get; set; } = static call => call.Reply("{}", MessageBody.Empty);

    private protected ModuleAgent Gateway => _rest;

    protected static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Host.Backend.Enable("files");
        _rest = Host.Add("rest", new() { CallRoutes = true });
        Files = await Host.RunAsync("files", Declarations, call => Handler(call));
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    private protected static async Task WriteAsync(BodyPipe pipe, int length)
    {
        await pipe.WriteAsync(new byte[length], Token);
        pipe.Complete();
    }

    private protected static async Task<long> CountAsync(MessageBody body)
    {
        using var bytes = new MemoryStream();
        await body.Open().CopyToAsync(bytes, Token).WaitAsync(Eventually.Limit, Token);
        return bytes.Length;
    }

    /// <summary>Makes the handler respond with a stream, and returns the module's end of it.</summary>
    private protected BodyPipe StreamNext(string result = "{}")
    {
        var pipe = new BodyPipe();
        Handler = call => call.Reply(result, new MessageBody { Pipe = pipe });
        return pipe;
    }

    /// <summary>Advances the clock in steps, because the host starts its timers on other threads.</summary>
    /// <returns>The time that has passed.</returns>
    private protected async Task<TimeSpan> AdvanceUntilAsync(Task done, double stepSeconds)
    {
        var began = Host.Time.GetTimestamp();
        await Eventually.SeeAsync(
            () =>
            {
                Host.Time.Advance(done.IsCompleted ? TimeSpan.Zero : TimeSpan.FromSeconds(stepSeconds));
                return done.IsCompleted;
            },
            static isDone => isDone, "it has happened", Token);
        return Host.Time.GetElapsedTime(began);
    }

    private protected async Task<(JsonNode Head, MessageBody Body)> CallAsync(
        string method, MessageBody? body = null, string headers = "{}", string key = "a", bool mayWrite = true, long? length = null)
    {
        var parameters = new JsonObject
        {
            ["module"] = "files", ["method"] = method, ["path"] = "/file", ["may_write"] = mayWrite, ["caller"] = key,
            ["audit_name"] = $"key '{key}'", ["headers"] = JsonNode.Parse(headers),
        };
        if (length is not null)
        {
            parameters["length"] = length;
        }

        IRpcHandler calls = new ModuleCalls(Host.Get<FeatureRegistry>(), _rest, _rest.Plugin!, 1);
        var reply = await calls.CallAsync("call_route", JsonElement.Parse(parameters.ToJsonString()), body ?? MessageBody.Empty, Token);
        return (JsonNode.Parse(JsonBytes.Write(reply.WriteTo).Span)!, reply.Body!);
    }
}
