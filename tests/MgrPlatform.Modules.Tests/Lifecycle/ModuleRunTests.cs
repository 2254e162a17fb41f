using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class ModuleRunTests : IAsyncDisposable
{
    private const string Fine = """{"retval": 0, "stdout": "out", "stderr": ""}""";
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);
    private static readonly ModuleHostOptions Options = new() { StateDirectory = "/nowhere", SdkDirectory = "/nowhere" };
    private readonly FakeRunner _runner = new();
    private readonly ManualTimeProvider _time = new();
    private readonly ModuleAccount _account = new();
    private readonly ModuleLog _log;
    private readonly ModuleRun _run;

    public ModuleRunTests()
    {
        var limits = new PluginLimits { Concurrency = 1, QueueLength = 2, CommandDeadline = TimeSpan.FromSeconds(30) };
        var manifest = new PluginManifest(
            "hello", "1", "", PluginLanguage.Python, null, null, false, false, new PluginCapabilities(), limits);
        _log = new ModuleLog("hello", NullLogger.Instance, _time);
        _run = new ModuleRun(
            1, new Plugin("hello", "/plugins/hello", manifest, null, 1), _runner, ModuleDeclarations.None, _account, _log, _time);
    }

    private int StackRequests => _log.Tail(100).Count(static line => line.Text.Contains("no stacks", StringComparison.Ordinal));

    public ValueTask DisposeAsync() => _runner.DisposeAsync();

    [Fact]
    public async Task A_command_is_sent_with_its_input_session_and_deadline_and_returns_the_reply()
    {
        var result = _run.ExecuteAsync(Request("hello", Encoding.UTF8.GetBytes("in")), session: 7, CancellationToken.None);
        var sent = _runner.Calls.Single();
        _time.Advance(TimeSpan.FromMilliseconds(20));
        sent.Reply(Fine);

        Assert.Equal(
            ("command", "hello", "in", 7, 30000),
            (sent.Method, sent.Parameters.GetProperty("cmd").GetProperty("prefix").GetString(),
                sent.Parameters.GetProperty("inbuf").GetString(),
                sent.Parameters.GetProperty("session").GetInt32(), sent.Parameters.GetProperty("deadline_ms").GetInt32()));
        Assert.Equal((0, "out", ""), Show(await result.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)));
        Assert.Equal(1, _account.Calls);
        Assert.InRange(_account.Latency.Quantile(0.5).TotalMilliseconds, 20, 24);
    }

    [Fact]
    public async Task Binary_input_and_output_round_trip()
    {
        var result = _run.ExecuteAsync(Request("hello", new byte[] { 0xFF, 0 }), 1, CancellationToken.None);
        var sent = _runner.Calls.Single();
        sent.Reply("""{"retval": 0, "stdout_base64": "/wA=", "stderr": ""}""");

        Assert.Equal("/wA=", sent.Parameters.GetProperty("inbuf_base64").GetString());
        Assert.Equal(new byte[] { 0xFF, 0 }, (await result.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Output.ToArray());
    }

    [Theory]
    [InlineData("5")]
    [InlineData("""{"retval": "0", "stdout": "", "stderr": ""}""")]
    [InlineData("""{"retval": 0, "stdout": 5, "stderr": ""}""")]
    [InlineData("""{"retval": 0, "stdout": ""}""")]
    [InlineData("""{"retval": 1e99, "stdout": "", "stderr": ""}""")]
    [InlineData("""{"retval": 0, "stdout_base64": "???", "stderr": ""}""")]
    public async Task A_malformed_command_result_returns_EINVAL_and_counts_as_a_failure(string reply)
    {
        var result = _run.ExecuteAsync(Request("hello"), 1, CancellationToken.None);
        _runner.Calls.Single().Reply(reply);

        Assert.Equal(
            (-Errno.Invalid, "", "module 'hello' returned an invalid result for 'hello'"),
            Show(await result.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)));
        Assert.Equal(1, _account.Failures);
    }

    [Fact]
    public async Task A_refusal_of_the_module_keeps_its_errno_and_traceback()
    {
        var result = _run.ExecuteAsync(Request("hello"), 1, CancellationToken.None);
        _runner.Calls.Single().Fail(new ModuleCallException(-Errno.NotFound, "no such thing", "Traceback"));

        Assert.Equal((-Errno.NotFound, "", "Traceback"), Show(await result.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)));
        Assert.Equal("'hello': no such thing", _account.LastError.Text);
    }

    [Fact]
    public async Task A_timed_out_command_returns_ETIMEDOUT_and_keeps_its_slot_until_the_module_replies()
    {
        var slow = _run.ExecuteAsync(Request("slow"), 1, CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(31));

        var late = await slow.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken);
        var refused = await _run.ExecuteAsync(Request("next"), 1, CancellationToken.None)
            .WaitAsync(WaitTimeout, TestContext.Current.CancellationToken);
        _runner.Calls.Single().Reply(Fine);
        var next = _run.ExecuteAsync(Request("next"), 1, CancellationToken.None);
        _runner.Calls[1].Reply(Fine);

        Assert.Equal(
            (-Errno.TimedOut, "", "module 'hello' did not respond to 'slow' within 30 s; the command is still running. "
                + "Look for its stack in 'ceph module logs hello'. "
                + "If it only needs more time, set the option mgr/hello/command_deadline_s"),
            Show(late));
        Assert.Equal(
            (-Errno.TryAgain, "", "module 'hello' has been running 'slow' for 31 s, past its deadline; try again later"), Show(refused));
        Assert.Equal(0, (await next.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Code);
        Assert.True(_runner.Calls[0].IsCancelled);
        Assert.Equal((1, 1), (_account.Timeouts, StackRequests));
    }

    [Fact]
    public async Task Commands_are_queued_and_those_over_the_limit_get_EAGAIN()
    {
        var commands = Enumerable.Range(0, 3)
            .Select(number => _run.ExecuteAsync(Request($"c{number}"), 1, CancellationToken.None))
            .ToList();
        Assert.Equal((1, 2), (_runner.Calls.Count, _run.Waiting));

        var refused = await _run.ExecuteAsync(Request("c3"), 1, CancellationToken.None)
            .WaitAsync(WaitTimeout, TestContext.Current.CancellationToken);
        _runner.Calls[0].Reply(Fine);
        await UntilAsync(() => _runner.Calls.Count == 2);
        _runner.Calls[1].Reply(Fine);
        await UntilAsync(() => _runner.Calls.Count == 3);
        _runner.Calls[2].Reply(Fine);

        Assert.Equal((-Errno.TryAgain, "", "module 'hello' has 2 commands queued; try again later"), Show(refused));
        Assert.All(
            await Task.WhenAll(commands).WaitAsync(WaitTimeout, TestContext.Current.CancellationToken),
            result => Assert.Equal(0, result.Code));
        Assert.Equal((0, 0), (_run.Waiting, _run.InFlight));
    }

    [Fact]
    public async Task A_command_that_times_out_in_the_queue_gets_ETIMEDOUT()
    {
        var first = _run.ExecuteAsync(Request("first"), 1, CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(20));
        var second = _run.ExecuteAsync(Request("second"), 1, CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(30));

        Assert.EndsWith(
            "within 30 s; the command was still queued",
            (await second.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Status,
            StringComparison.Ordinal);
        Assert.Equal(-Errno.TimedOut, (await first.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Code);
        Assert.Single(_runner.Calls);
    }

    [Fact]
    public async Task Cancellation_fails_both_a_running_and_a_queued_command_with_ECANCELED()
    {
        using var gone = new CancellationTokenSource();
        var first = _run.ExecuteAsync(Request("first"), 1, gone.Token);
        var second = _run.ExecuteAsync(Request("second"), 1, gone.Token);

        await gone.CancelAsync();

        Assert.Equal(-Errno.Canceled, (await first.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Code);
        Assert.Equal(-Errno.Canceled, (await second.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Code);
        Assert.True(_runner.Calls.Single().IsCancelled);
        Assert.Equal(0, _run.Waiting);
    }

    [Fact]
    public async Task When_the_run_exits_the_running_command_gets_EIO_and_queued_ones_get_EAGAIN()
    {
        var first = _run.ExecuteAsync(Request("first"), 1, CancellationToken.None);
        var second = _run.ExecuteAsync(Request("second"), 1, CancellationToken.None);
        var third = _run.ExecuteAsync(Request("third"), 1, CancellationToken.None);

        _runner.Kill("exit code 1");

        Assert.Equal(
            (-Errno.InputOutput, "", "module 'hello' exited while running 'first': exit code 1; the command may have been partly applied"),
            Show(await first.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)));
        Assert.Equal(-Errno.TryAgain, (await second.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Code);
        Assert.Equal(-Errno.TryAgain, (await third.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Code);
    }

    [Fact]
    public async Task A_command_that_crashes_the_run_at_once_is_not_reported_as_safe_to_repeat()
    {
        _runner.Script = _ => _runner.Kill("signal 11");

        var result = await _run.ExecuteAsync(Request("crash"), 1, CancellationToken.None);

        Assert.Equal(-Errno.InputOutput, result.Code);
    }

    [Fact]
    public void A_command_still_running_long_after_its_deadline_is_a_fault()
    {
        _ = _run.ExecuteAsync(Request("slow"), 1, CancellationToken.None);

        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Null(_run.FindFault(Options));
        _time.Advance(TimeSpan.FromSeconds(31));

        Assert.Equal("command 'slow' was still running after 61 s (deadline 30 s)", _run.FindFault(Options));
    }

    [Fact]
    public async Task A_Ceph_module_may_take_hours_for_a_command_while_it_responds_to_pings()
    {
        var run = CephRun();
        var slow = run.ExecuteAsync(Request("orch upgrade check"), 1, CancellationToken.None);
        var next = run.ExecuteAsync(Request("orch ls"), 1, CancellationToken.None);
        for (var minute = 0; minute < 180; minute++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            Assert.Null(run.FindFault(Options));
            _runner.Calls.Last(static call => call.Method == "ping").Reply("{}");
        }

        Assert.False(slow.IsCompleted);
        _runner.Calls[0].Reply(Fine);
        await UntilAsync(() => _runner.Calls[^1].Method == "command");
        _runner.Calls[^1].Reply(Fine);
        Assert.Equal(0, (await slow.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Code);
        Assert.Equal(0, (await next.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).Code);
    }

    [Fact]
    public void A_Ceph_module_that_misses_pings_for_a_minute_during_a_command_counts_as_dead()
    {
        var run = CephRun();
        _ = run.ExecuteAsync(Request("orch ls"), 1, CancellationToken.None);

        Assert.Null(run.FindFault(Options));
        _time.Advance(TimeSpan.FromSeconds(59));
        Assert.Null(run.FindFault(Options));
        _time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal("it has not responded for 61 s (possibly an infinite loop or a blocking call)", run.FindFault(Options));
    }

    [Theory]
    [InlineData(false, "it has not responded for 61 s")]
    [InlineData(true, "command 'slow' was still running after 241 s")]
    public void A_profile_postpones_a_kill_until_two_minutes_after_its_planned_end(bool hasCommand, string fault)
    {
        _runner.Sampler = new RunSampler(new RunnerStart(_run.Plugin, 1, Calls: null!, _log), _runner.Begin);
        _ = _runner.Sampler.MeasureAsync(ProfileKind.Memory, TimeSpan.FromSeconds(61), 1 << 20, _time, CancellationToken.None);
        _ = hasCommand ? _run.ExecuteAsync(Request("slow"), session: 1, CancellationToken.None) : Task.CompletedTask;
        Assert.Null(_run.FindFault(Options));

        _time.Advance(TimeSpan.FromSeconds(180));
        Assert.Null(_run.FindFault(Options));

        _time.Advance(TimeSpan.FromSeconds(61));
        Assert.StartsWith(fault, _run.FindFault(Options), StringComparison.Ordinal);
    }

    [Fact]
    public void Silence_while_the_host_was_stalled_does_not_count()
    {
        Assert.Null(_run.FindFault(Options));
        _time.Advance(TimeSpan.FromSeconds(20));

        _run.NoteHostStall();

        Assert.Null(_run.FindFault(Options));
        _time.Advance(TimeSpan.FromSeconds(16));
        Assert.StartsWith("it has not responded for 16 s", _run.FindFault(Options), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unresponsive_module_is_faulted_after_its_stacks_are_captured()
    {
        Assert.Null(_run.FindFault(Options));
        Assert.Equal("ping", _runner.Calls.Single().Method);
        _time.Advance(TimeSpan.FromSeconds(8));
        Assert.Null(_run.FindFault(Options));
        Assert.Equal(1, StackRequests);
        _time.Advance(TimeSpan.FromSeconds(8));

        Assert.Equal("it has not responded for 16 s (possibly an infinite loop or a blocking call)", _run.FindFault(Options));
        Assert.Equal(1, StackRequests);
    }

    [Fact]
    public async Task Stacks_are_requested_once_for_an_overdue_command_whose_client_has_left()
    {
        await _run.ExecuteAsync(Request("slow"), 1, new CancellationToken(canceled: true));
        _time.Advance(TimeSpan.FromSeconds(31));

        Assert.Null(_run.FindFault(Options));
        Assert.Null(_run.FindFault(Options));
        Assert.Equal(1, StackRequests);
    }

    [Fact]
    public void An_idle_module_is_pinged_again_only_after_three_intervals()
    {
        _run.FindFault(Options);
        _runner.Calls[0].Reply("{}");
        _time.Advance(TimeSpan.FromSeconds(14));
        _run.FindFault(Options);
        Assert.Single(_runner.Calls);

        _time.Advance(TimeSpan.FromSeconds(2));
        _run.FindFault(Options);
        _runner.Calls[1].Fail(new ModuleCallException(-38, "no ping here")); // Is an answer too.
        _time.Advance(TimeSpan.FromSeconds(60));

        Assert.Null(_run.FindFault(Options));
    }

    [Fact]
    public void Modules_that_started_at_different_times_are_pinged_together()
    {
        ModuleRun[] runs = [_run, CephRun()];
        foreach (var run in runs)
        {
            run.FindFault(Options);
            _runner.Calls[^1].Reply("{}");
            _time.Advance(Options.PingInterval * 1.5);
        }

        Assert.All(runs, static run => Assert.Null(run.FindFault(Options)));

        Assert.Equal(4, _runner.Calls.Count(static call => call.Method == "ping"));
    }

    [Fact]
    public async Task A_drain_waits_for_running_calls_and_admits_no_new_ones()
    {
        Assert.True(_run.TryEnter());
        var drained = _run.DrainAsync(TimeSpan.FromSeconds(30));

        Assert.False(_run.TryEnter());
        Assert.False(drained.IsCompleted);
        _run.Leave();

        await drained.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_drain_completes_at_its_timeout_or_when_the_run_exits(bool runEnds)
    {
        Assert.True(_run.TryEnter());
        var drained = _run.DrainAsync(TimeSpan.FromSeconds(30));

        if (runEnds)
        {
            _runner.Kill("it crashed");
        }
        else
        {
            _time.Advance(TimeSpan.FromSeconds(31));
        }

        await drained.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken);
    }

    /// <summary>Of a plugin without a manifest.</summary>
    private ModuleRun CephRun() => new(
        2, new Plugin("orchestrator", "/plugins/orchestrator", null, null, 1), _runner, ModuleDeclarations.None, _account,
        new ModuleLog("orchestrator", NullLogger.Instance, _time), _time);

    private static CommandRequest Request(string prefix, byte[]? input = null) =>
        new(new JsonObject { ["prefix"] = prefix }, input ?? [], CommandCaller.Local);

    private static (int, string, string) Show(CommandResult result) => (result.Code, result.OutputText, result.Status);

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(WaitTimeout);
        while (!condition())
        {
            limit.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }
    }
}
