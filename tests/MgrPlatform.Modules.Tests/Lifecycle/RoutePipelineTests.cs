using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class RoutePipelineTests : IAsyncDisposable
{
    private const string Fine = """{"status": 200, "body": ""}""";

    private readonly ManualTimeProvider _time = new();
    private readonly FakeRunner _runner = new() { QueuesRoutes = true };
    private readonly ModuleRun _run;

    public RoutePipelineTests() => _run = new ModuleRun(
        1, new Plugin("shop", "/plugins/shop", null, null, 1), _runner, ModuleDeclarations.None, new ModuleAccount(),
        new ModuleLog("shop", NullLogger.Instance, _time), _time);

    public ValueTask DisposeAsync() => _runner.DisposeAsync();

    [Theory]
    [InlineData("route", 0, 0, RoutePipeline.MaxRequests)]
    [InlineData("route", 50, 0, 0)]
    [InlineData("route", 0, 50, 0)]
    [InlineData("command", 0, 0, 0)]
    public async Task Only_routes_that_have_just_been_fast_exceed_the_concurrency(string method, int handlerMs, int silenceMs, int expected)
    {
        await HandleTwoAsync(handlerMs);
        _ = CallAsync("command");
        _time.Advance(TimeSpan.FromMilliseconds(silenceMs));

        for (var sent = 0; sent < RoutePipeline.MaxRequests + 1; sent++)
        {
            _ = CallAsync(method);
        }

        Assert.Equal(expected, _runner.Calls.Count(static call => call.Parameters.TryGetProperty("start_within_ms", out _)));
        Assert.Equal(1 + expected, _run.InFlight);
    }

    [Fact]
    public async Task A_request_that_the_runner_returns_waits_for_its_turn_and_runs_once()
    {
        await HandleTwoAsync(handlerMs: 0);
        var (slow, next) = (CallAsync("command"), CallAsync("route"));

        _runner.Calls[3].Reply("""{"status": 503, "body": "", "not_started": true}""");
        await Eventually.SeeAsync(() => _run.Waiting, static waiting => waiting == 1, "queued", CancellationToken.None);
        _runner.Script = static call => call.Reply(Fine);
        _runner.Calls[2].Reply(Fine);

        await slow;
        Assert.Equal(200, (await next).Response.GetProperty("status").GetInt32());
        Assert.False(Assert.Single(_runner.Calls.Skip(4)).Parameters.TryGetProperty("start_within_ms", out _));
    }

    private Task<CallOutcome> CallAsync(string method) => _run.CallAsync(new(method, "GET /", static _ => { }), CancellationToken.None);

    private async Task HandleTwoAsync(int handlerMs)
    {
        for (var handled = 0; handled < 2; handled++)
        {
            var call = CallAsync("route");
            _time.Advance(TimeSpan.FromMilliseconds(handlerMs));
            _runner.Calls[^1].Reply(Fine);
            await call;
        }
    }
}
