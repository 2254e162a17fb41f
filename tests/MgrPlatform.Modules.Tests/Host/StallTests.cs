using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class StallTests
{
    private const string Key = "mgr/.stalls/x";
    private const string Format1 = """{"format":1,"time":"2026-12-30T06:00:00+00:00"}""";

    private readonly MemoryBackend _backend = new();
    private readonly ManualTimeProvider _time = new(new DateTimeOffset(2026, 12, 30, 6, 0, 0, TimeSpan.Zero));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_host_whose_step_never_returns_fails_and_can_be_stopped()
    {
        using var release = new ManualResetEventSlim();
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var test = await TestModuleHost.StartAsync(
            static (_, _) => { },
            options => options with { StallClock = _time },
            configure: services => services.AddSingleton<Action<FeatureRegistry>>(registry => registry.AddStep("stuck", Block)));
        await entered.Task.WaitAsync(Eventually.Limit, Token);

        PassStallTimeout();

        var stall = await Assert.ThrowsAsync<StallException>(() => test.Host.Running.WaitAsync(Eventually.Limit, Token));
        Assert.Contains("its step 'stuck' has not returned for 60 s", stall.Message, StringComparison.Ordinal);
        await test.DisposeAsync().AsTask().WaitAsync(Eventually.Limit, Token);
        release.Set();

        void Block()
        {
            entered.TrySetResult();
            release.Wait(CancellationToken.None);
        }
    }

    [Fact]
    public async Task A_watched_loop_that_stalls_is_abandoned()
    {
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = StallTimer.WatchAsync("the loop", _time, timer =>
        {
            timer.SetStep("tick");
            entered.SetResult();
            return new TaskCompletionSource().Task;
        });
        await entered.Task.WaitAsync(Eventually.Limit, Token);

        PassStallTimeout();

        await Assert.ThrowsAsync<StallException>(() => running.WaitAsync(Eventually.Limit, Token));
    }

    [Fact]
    public async Task The_first_stall_is_recorded_for_the_next_process()
    {
        await AssertExitsAsync(CreatePolicy());

        Assert.Equal(Format1, _backend.Store[Key]);
    }

    [Fact]
    public async Task A_host_that_stalls_again_keeps_serving_for_as_long_as_it_keeps_stalling()
    {
        _backend.SetStore([Key], Format1);
        var policy = CreatePolicy();

        for (var stalls = 0; stalls < 5; stalls++)
        {
            _time.Advance(StallPolicy.RepeatWindow / 2);
            policy.OnStall("tolerated");
        }

        _time.Advance(StallPolicy.RepeatWindow);
        await AssertExitsAsync(policy);
    }

    [Fact]
    public async Task A_host_that_stalls_again_exits_as_soon_as_it_serves_nothing()
    {
        _backend.SetStore([Key], Format1);
        var policy = CreatePolicy();
        policy.OnStall("tolerated");

        policy.IsServing = false;

        await AssertExitsAsync(policy);
    }

    [Theory]
    [InlineData("mgr/.stalls/y", Format1, false)]
    [InlineData(Key, "{", false)]
    [InlineData(Key, null, true)]
    public async Task A_stalled_host_exits_despite_a_foreign_or_damaged_record_or_an_outage(string key, string? record, bool isStoreDown)
    {
        _backend.SetStore([key], record);
        _backend.IsStoreDown = isStoreDown;

        await AssertExitsAsync(CreatePolicy());
    }

    private static async Task AssertExitsAsync(StallPolicy policy)
    {
        policy.OnStall("last");

        var stall = await Assert.ThrowsAsync<StallException>(() => policy.Exit.WaitAsync(Eventually.Limit, Token));
        Assert.Contains("'last'", stall.Message, StringComparison.Ordinal);
    }

    private StallPolicy CreatePolicy()
    {
        var options = new ModuleHostOptions { StateDirectory = "", SdkDirectory = "" };
        var env = new HostEnvironment(options, _backend, _time, NullLoggerFactory.Instance);
        return new StallPolicy(env, new ModuleDirectory()) { IsServing = true };
    }

    private void PassStallTimeout()
    {
        for (var second = 0; second < StallTimer.StallSeconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
