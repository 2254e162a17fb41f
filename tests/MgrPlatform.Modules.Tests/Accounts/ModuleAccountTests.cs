using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Tests.Accounts;

public sealed class ModuleAccountTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly ModuleAccount _account = new();

    [Fact]
    public void CPU_time_of_finished_runs_stays_in_the_total()
    {
        Update(cpuSeconds: 3, at: 1);
        Update(cpuSeconds: 5, at: 2);
        Update(cpuSeconds: null, at: 3);
        Assert.Equal((5, 0), (_account.CpuTime.TotalSeconds, _account.ResidentBytes));

        Update(cpuSeconds: 1, at: 4);

        Assert.Equal((6, 4096), (_account.CpuTime.TotalSeconds, _account.ResidentBytes));
        Assert.Equal(0, _account.CpuPercent);
    }

    [Fact]
    public void A_fully_used_core_shows_as_100_percent_within_seconds()
    {
        for (var second = 0; second <= 20; second++)
        {
            Update(cpuSeconds: second, at: second);
        }

        Assert.InRange(_account.CpuPercent, 95, 100);
        Update(cpuSeconds: null, at: 21);
        Assert.Equal(0, _account.CpuPercent);
    }

    [Fact]
    public void BusySince_is_reset_by_two_idle_samples_but_not_by_one()
    {
        Update(1, at: 1, isRunnable: true);
        Assert.Null(_account.BusySince); // A single reading says nothing.
        Update(1, at: 2, isRunnable: true);
        Update(1, at: 3, isRunnable: false);
        Assert.Equal(TimeSpan.FromSeconds(2), _account.BusySince);

        Update(1, at: 4, isRunnable: false);

        Assert.Null(_account.BusySince);
    }

    [Theory]
    [InlineData(0, 0, false, true)]
    [InlineData(1, 0, false, false)]
    [InlineData(10, 0, false, true)] // A script that polls the module does not hide its loop.
    [InlineData(0, 400, false, true)] // The loop reads a document.
    [InlineData(0, 400, true, false)]
    [InlineData(0, 0, true, true)]
    public void A_busy_module_is_spinning_unless_it_completes_calls(int callInterval, int hostCallRate, bool isServer, bool isSpinning)
    {
        var longest = TimeSpan.Zero;
        for (var second = 1; second <= 90; second++)
        {
            if (callInterval > 0 && second % callInterval == 0)
            {
                _account.CountCall(Second);
            }

            for (var call = 0; call < hostCallRate; call++)
            {
                _account.CountHostCall();
            }

            var now = second * Second;
            _account.Update(new ProcessUsage(now, 4096, 1, true), Second, now, isServer);
            longest = now - _account.SpinningSince > longest ? now - _account.SpinningSince!.Value : longest;
        }

        Assert.Equal((isSpinning, 2 * Second), (longest > 30 * Second, _account.BusySince));
        Update(90, at: 91);
        Update(90, at: 92);
        Assert.Null(_account.SpinningSince);
    }

    [Fact]
    public void Calls_failures_timeouts_and_denials_are_counted_with_the_last_error()
    {
        var noon = new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
        _account.CountCall(TimeSpan.FromMilliseconds(5));
        _account.CountFailure("first", noon);
        _account.CountTimeout("second", noon + Second);
        _account.CountDenied("read 'health'");

        Assert.Equal((1, 1, 1, 1), (_account.Calls, _account.Failures, _account.Timeouts, _account.Denied));
        Assert.Equal(("second", noon + Second), _account.LastError);
        Assert.Equal("read 'health'", _account.LastDenial);
    }

    private void Update(int? cpuSeconds, int at, bool isRunnable = false) =>
        _account.Update(
            cpuSeconds is { } cpu ? new ProcessUsage(TimeSpan.FromSeconds(cpu), 4096, 1, isRunnable) : null,
            Second, TimeSpan.FromSeconds(at));
}
