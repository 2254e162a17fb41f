using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Handlers;

/// <summary>Runs one of the modules <c>handlers_*</c>, and calls each kind of its handlers.</summary>
internal sealed class HandlerHost(TestModuleHost test, string module, HandlerHost.Deadlines deadlines) : IAsyncDisposable
{
    private const int DeadlineSeconds = 4321;

    public ModuleStatus Status => test.Module(module);

    public ModuleLog Log => Agent.Log;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ModuleAgent Agent => test.Host.FindAgent(module)!;

    public static async Task<HandlerHost> StartAsync(string module, string? engine)
    {
        if (engine == "node")
        {
            Require.Runtime("node");
        }

        var deadlines = new Deadlines();
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModules.Copy(module, plugins);
                TestModules.Place(module, plugins, "child", manifest =>
                {
                    if (engine is not null)
                    {
                        manifest["engine"] = engine;
                    }
                });
                _ = backend.SetOptionAsync($"mgr/{module}/command_deadline_s", $"{DeadlineSeconds}", Token);
                backend.Enable(module);
            },
            time: deadlines);
        await test.UntilAsync(module, static status => status.State == ModuleState.Running, "running", TimeSpan.FromMinutes(5));
        return new HandlerHost(test, module, deadlines);
    }

    /// <summary>Sets what the handlers do, and waits until the module has the new value.</summary>
    public async Task SelectAsync(string name)
    {
        await test.Backend.SetStoreAsync($"mgr/{module}/case", name, Token);
        await Eventually.SeeAsync(() => test.CallAsync("case"), result => result.OutputText == name, $"the case is {name}", Token);
    }

    public async Task<string> InfoAsync(string format) =>
        (await test.CallAsync("module info", ("module", module), ("format", format))).OutputText;

    /// <returns>The return code or HTTP status, and the output.</returns>
    public async Task<string> CallAsync(string kind, string name)
    {
        var deadline = deadlines.WatchNext(ofJob: kind == "job");
        var call = SendAsync(kind, name);
        if (name == "hang")
        {
            var expire = await deadline.WaitAsync(Eventually.Limit, Token);
            expire();

            // A schedule and a job step are reported when their handler has returned.
            await test.Backend.SetStoreAsync($"mgr/{module}/case", "text", Token);
        }

        return await call;
    }

    public Task<JsonElement> CallMethodAsync()
    {
        return Agent.RemoteAsync("ask", mustBeReadOnly: false, WriteCall, Token);

        static void WriteCall(Utf8JsonWriter writer)
        {
            foreach (var member in JsonElement.Parse("""{"caller": "a", "method": "ask", "args": [], "kwargs": {}}""").EnumerateObject())
            {
                member.WriteTo(writer);
            }
        }
    }

    public ValueTask DisposeAsync() => test.DisposeAsync();

    private static string Show(CommandResult result) => $"{result.Code} {result.OutputText}{result.Status}";

    private async Task<string> SendAsync(string kind, string name)
    {
        switch (kind.Split(' '))
        {
            case ["command"]:
                return Show(await test.CallAsync("act"));
            case ["command", "-f", var format]:
                return Show(await test.CallAsync("act", ("format", format)));
            case ["route"]:
                return await RequestAsync("GET", "/act", [], "text/plain");
            case ["post", var body, var type]:
                return await RequestAsync("POST", "/echo", Convert.FromHexString(body), type);
            case ["schedule"]:
                return Show(await test.CallAsync("module schedule run", ("module", module), ("schedule", "tick")));
            case ["job"]:
                return await RunJobAsync(name);
            case ["method"]:
                return await AskAsync();
            case ["notification"]:
                test.Backend.Publish("osd_map", """{"epoch": 2}""");
                return "";
            case ["options"]:
                await test.Backend.SetOptionAsync($"mgr/{module}/log_level", "info", Token);
                return "";
            default:
                throw new ArgumentException($"'{kind}' is not a kind of handler", nameof(kind));
        }
    }

    private async Task<string> RequestAsync(string method, string path, byte[] body, string type)
    {
        var request = new JsonObject
        {
            ["module"] = module,
            ["method"] = method,
            ["path"] = path,
            ["may_write"] = true,
            ["headers"] = new JsonObject { ["content-type"] = type },
        };
        try
        {
            var (status, _, response) = await test.Host.RequestAsync(JsonElement.Parse(request.ToJsonString()), body, Token);
            using var reader = new StreamReader(response, Encoding.UTF8, detectEncodingFromByteOrderMarks: false);
            return $"{status} {(await reader.ReadToEndAsync(Token)).Replace("\\u0027", "'", StringComparison.Ordinal)}";
        }
        catch (CommandException error)
        {
            return $"{-Math.Abs(error.Errno)} {error.Message}";
        }
    }

    /// <returns>The job's row in the list, after its first step.</returns>
    private async Task<string> RunJobAsync(string key)
    {
        Assert.Equal("0 ", Show(await test.CallAsync("begin", ("key", key))));
        return await Eventually.SeeAsync(
            async () =>
            {
                var list = await test.CallAsync("module job ls", ("module", module), ("format", "json"));
                return JsonNode.Parse(list.OutputText)!.AsArray().FirstOrDefault(job => $"{job!["key"]}" == key)?.ToJsonString() ?? "";
            },
            static row => ((string[])["it broke", "timeout of", "no such tenant", "hello"]).Any(row.Contains),
            "the job has made a step",
            Token);
    }

    private async Task<string> AskAsync()
    {
        try
        {
            return $"0 {(await CallMethodAsync()).GetProperty("value")}";
        }
        catch (ModuleCallException error)
        {
            return $"{error.Errno} {error.Message}";
        }
    }

    /// <summary>The real clock, on which the test lets a handler's deadline expire. A short one would also expire in a stall.</summary>
    internal sealed class Deadlines : TimeProvider
    {
        private static readonly TimeSpan JobStepTimeout = TimeSpan.FromMinutes(10);

        private TaskCompletionSource<Action> _job = new();
        private TaskCompletionSource<Action> _call = new();

        /// <returns>What lets the next deadline expire.</returns>
        public Task<Action> WatchNext(bool ofJob)
        {
            var next = new TaskCompletionSource<Action>(TaskCreationOptions.RunContinuationsAsynchronously);
            Volatile.Write(ref ofJob ? ref _job : ref _call, next);
            return next.Task;
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime == JobStepTimeout || dueTime == TimeSpan.FromSeconds(DeadlineSeconds))
            {
                Volatile.Read(ref dueTime == JobStepTimeout ? ref _job : ref _call).TrySetResult(() => callback(state));
            }

            return timer;
        }
    }
}
