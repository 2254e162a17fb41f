using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Lifecycle;

/// <summary>Failures on the manager's side while a module starts.</summary>
public sealed class StartFaultTests : IAsyncDisposable
{
    private const int NoSpace = 28;

    private readonly FakeHost _host = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData(typeof(InvalidOperationException))]
    [InlineData(typeof(OperationCanceledException))]
    public async Task An_unexpected_exception_fails_the_run_with_its_reason(Type type)
    {
        _host.Starting = () => throw (Exception)Activator.CreateInstance(type, "on purpose")!;
        var agent = _host.Add("hello");

        agent.Post(new ModuleInput.Enabled());

        await _host.UntilAsync(agent, ModuleState.Backoff);
        Assert.Contains($"{type.Name}: on purpose", agent.Status().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_disk_is_not_the_modules_failure_and_the_module_starts_when_there_is_space()
    {
        var failures = 2 * _host.Get<ModuleHostOptions>().Restarts.Restarts;
        _host.Starting = () =>
        {
            if (failures-- > 0)
            {
                throw new IOException("No space left on device", NoSpace);
            }
        };

        var running = _host.RunAsync("hello", "{}", static _ => { });
        await Eventually.SeeAsync(
            () =>
            {
                _host.Time.Advance(TimeSpan.FromSeconds(10));
                return running.IsCompleted;
            },
            static isOver => isOver,
            "the module runs",
            Token);

        Assert.Equal(0, (await running).Status().Restarts);
    }

    [Fact]
    public async Task A_module_starts_when_its_interpreter_has_been_installed()
    {
        _host.MissingRuntime = "python3 was not found";
        var running = _host.RunAsync("hello", "{}", static _ => { });
        await _host.UntilAsync(_host.Get<ModuleDirectory>().Find("hello")!, ModuleState.Unsupported);

        _host.MissingRuntime = null;
        await Eventually.SeeAsync(
            () =>
            {
                _host.Time.Advance(TimeSpan.FromSeconds(10));
                return running.IsCompleted;
            },
            static isOver => isOver,
            "the module runs",
            Token);

        Assert.Equal(2, (await running).Status().Runs);
    }

    [Fact]
    public void A_disk_record_of_format_1_is_read()
    {
        _host.Backend.SetStore(["mgr/.disks/y"], """{"format":1,"problem":"full","yielded_at":"1970-01-01T00:00:00+00:00"}""");

        Assert.Equal(new DiskRecord(1, "full", DateTimeOffset.UnixEpoch), DiskRecord.Records.Find(_host.Backend.Store, "y").Value);
    }

    [Fact]
    public async Task No_input_is_lost_however_many_arrive_while_the_agent_is_busy()
    {
        using var busy = new ManualResetEventSlim();
        using var release = new ManualResetEventSlim();
        _host.Starting = () =>
        {
            busy.Set();
            release.Wait(Token);
            throw new IOException("on purpose");
        };
        var agent = _host.Add("hello");
        agent.Post(new ModuleInput.Enabled());
        busy.Wait(Token);

        for (var i = 0; i < 5000; i++)
        {
            agent.Post(new ModuleInput.Enabled());
        }

        agent.Post(new ModuleInput.Stop());
        release.Set();

        await _host.UntilAsync(agent, ModuleState.Stopped);
        Assert.Equal(1, agent.Status().Runs);
    }

    [Fact]
    public async Task A_trial_load_that_is_queued_when_the_host_stops_still_gets_its_turn()
    {
        var stopped = new FakeHost();
        var gate = stopped.Get<RunLauncher>().DescribeGate;
        await gate.WaitAsync(TestContext.Current.CancellationToken);
        var queued = gate.WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);

        await stopped.DisposeAsync();
        gate.Release();

        Assert.True(await queued);
    }
}
