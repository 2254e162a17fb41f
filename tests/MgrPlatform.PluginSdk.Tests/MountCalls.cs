using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>Sends requests to the application at <c>/app</c>, as the host does.</summary>
internal static class MountCalls
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    public static JsonObject Request(string target, string method = "GET", string caller = "ada", string keyKind = "full")
    {
        var parts = target.Split('?', 2);
        return new JsonObject
        {
            ["method"] = method,
            ["route"] = "/app",
            ["caller"] = caller,
            ["key_kind"] = keyKind,
            ["headers"] = new JsonObject { ["host"] = "mgr:8003" },
            ["mount"] = new JsonObject
            {
                ["scheme"] = "https", ["base"] = "/routes/app", ["path"] = parts[0], ["query"] = parts.ElementAtOrDefault(1) ?? "",
            },
        };
    }

    public static async Task<Reply> SendAsync<TModule>(
        this FakeModuleHost<TModule> host, JsonObject request, MessageBody? body = null, CancellationTokenSource? cancel = null)
        where TModule : MgrModule
    {
        await host.CallAsync("await_mounts", [], CancellationToken.None).WaitAsync(Limit);
        var (result, response) = await host.SendRouteAsync(request, body ?? MessageBody.Empty, cancel?.Token ?? default);
        return new Reply((int)result["status"]!, result["headers"]!, response!);
    }

    public static Task<Reply> GetAsync<TModule>(this FakeModuleHost<TModule> host, string target)
        where TModule : MgrModule => host.SendAsync(Request(target));

    public static async Task<string> TextAsync<TModule>(this FakeModuleHost<TModule> host, string target)
        where TModule : MgrModule => await (await host.GetAsync(target)).ReadAsync();

    internal sealed record Reply(int Status, JsonNode Headers, MessageBody Body)
    {
        public StreamReader Reader => field ??= new StreamReader(Body.Open());

        public Task<string> ReadAsync() => Reader.ReadToEndAsync().WaitAsync(Limit);

        public Task<string?> ReadLineAsync() => Reader.ReadLineAsync().WaitAsync(Limit);
    }
}
