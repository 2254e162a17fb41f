using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.PluginSdk.Runner;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>The promise that "isolation": "host" rests on: nothing of the SDK keeps a module's types alive.</summary>
public sealed class UnloadTests
{
    [Fact]
    public async Task A_load_context_is_collected_after_its_module_has_used_all_of_the_SDK()
    {
        var contexts = new List<WeakReference>();
        for (var i = 0; i < 5; i++)
        {
            contexts.Add(await UseAsync());
        }

        await Task.Yield(); // Away from the stack of UseAsync, whose frame still knows the last context.

        // Bounded by time and not by a count, because another thread may still be returning from the module's code.
        var watch = Stopwatch.StartNew();
        while (contexts.Any(static context => context.IsAlive) && watch.Elapsed < TimeSpan.FromSeconds(30))
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        Assert.DoesNotContain(contexts, static context => context.IsAlive);
    }

    [Fact]
    public async Task A_module_that_must_be_unloaded_cannot_mount_an_application()
    {
        var code = new PluginCode(typeof(Sample).Assembly.Location, isUnloadable: true);
        var module = code.Assembly.GetType(typeof(MountLifeCycleTests.Service).FullName!)!;
        await using var instance = ModuleInstance.Create(module, new Channel(), TimeProvider.System);

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => AskAsync(instance, "initialize", """{"module": "a"}"""));

        Assert.Contains("Service.MountAsync needs a separate process", error.Message, StringComparison.Ordinal);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task<WeakReference> UseAsync()
    {
        var code = new PluginCode(typeof(Sample).Assembly.Location, isUnloadable: true);
        var channel = new Channel();
        await using (var instance = ModuleInstance.Create(code.Assembly, channel))
        {
            var declared = await AskAsync(instance, "initialize", """{"module": "sample", "mgr_id": "x", "options": {}, "store": {}}""");
            Assert.NotEmpty(declared["commands"]!.AsArray());
            await AskAsync(instance, "start", "{}");
            await AskAsync(instance, "command", """{"cmd": {"prefix": "sum", "numbers": [1, 2], "factor": 1}}""");
            var dug = await AskAsync(
                instance, "command", """{"cmd": {"prefix": "dig", "depth": "very_deep", "now": true, "format": "yaml"}}""");
            Assert.Equal(0, (int)dug["retval"]!);
            await AskAsync(instance, "command", """{"cmd": {"prefix": "crash"}}""");
            await AskAsync(instance, "command", """{"cmd": {"prefix": "osd count"}}""");
            await AskAsync(instance, "remote", """{"method": "echo", "args": [{"a": 1}, 2], "kwargs": {}}""");
            await AskAsync(instance, "schedule", """{"name": "keep", "due": 1, "trigger": "timer"}""");
            var routed = await RouteAsync(instance, "POST", "/kept", """[{"name": "a"}]""");
            Assert.Equal("""[{"name":"a"},{"name":"stored"}]""", routed.Body);
            await AskAsync(instance, "notify", """{"type": "osd_map", "id": "", "version": 1}""");
            instance.HandleNotification("options", JsonElement.Parse("""{"set": {"place": "moon"}, "removed": []}"""));
            await AskAsync(instance, "command", """{"cmd": {"prefix": "when changed"}}""");
            await AskAsync(instance, "shutdown", """{"deadline_ms": 5000}""");
        }

        var withServices = code.Assembly.GetType(typeof(ConventionTests.Shop).FullName!)!;
        await using (var instance = ModuleInstance.Create(withServices, channel, TimeProvider.System))
        {
            await AskAsync(instance, "initialize", """{"module": "shop"}""");
            var created = await RouteAsync(instance, "POST", "/orders", """{"lines": []}""");
            var listed = await AskAsync(instance, "command", """{"cmd": {"prefix": "lines", "count": 2}}""");
            Assert.Equal((201, 0), (created.Status, (int)listed["retval"]!));
        }

        foreach (var module in new[] { typeof(MinimalApiTests.Quotas), typeof(ServiceTests.Configured) })
        {
            await using var instance = ModuleInstance.Create(code.Assembly.GetType(module.FullName!)!, channel, TimeProvider.System);
            await AskAsync(instance, "initialize", """{"module": "a"}""");
            var bound = await RouteAsync(instance, "PUT", "/quota", """{"maxBytes": 1}""");
            Assert.Equal(200, bound.Status);
        }

        return code.Unload();
    }

    private static async Task<JsonObject> AskAsync(ModuleInstance instance, string method, string parameters)
    {
        var limit = TimeSpan.FromSeconds(30);
        return (await instance.HandleAsync(method, JsonElement.Parse(parameters), CancellationToken.None).AsTask().WaitAsync(limit))!;
    }

    private static async Task<(int Status, string Body)> RouteAsync(ModuleInstance instance, string method, string route, string body)
    {
        var bodies = new RouteBodies(new MessageBody { Bytes = Encoding.UTF8.GetBytes(body) });
        var parameters = JsonElement.Parse($$"""{"method": "{{method}}", "route": "{{route}}"}""");
        var result = await instance.HandleAsync("route", parameters, bodies, CancellationToken.None);
        return ((int)result!["status"]!, Encoding.UTF8.GetString(bodies.Response!.Bytes.Span));
    }

    private sealed class Channel : IHostChannel
    {
        public ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken) =>
            ValueTask.FromResult(JsonElement.Parse(method == "get" ? """{"version": 1, "value": {"osds": [1]}}""" : "{}"));

        public void Notify(string method, JsonObject parameters)
        {
        }
    }
}
