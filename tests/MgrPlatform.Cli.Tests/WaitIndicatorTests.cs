using System.Text.RegularExpressions;

namespace MgrPlatform.Cli.Tests;

public sealed class WaitIndicatorTests : IDisposable
{
    private readonly StringWriter _terminal = new();
    private readonly Ticks _time = new();
    private readonly WaitIndicator _waits;

    public WaitIndicatorTests() => _waits = new WaitIndicator(_terminal, _terminal, _time);

    /// <summary>What is visible after the escape sequences have taken effect.</summary>
    private string Screen => Regex.Replace(_terminal.ToString(), @".*\r\e\[K|\e\[\?7[lh]", "");

    public void Dispose()
    {
        _waits.Dispose();
        _terminal.Dispose();
    }

    [Fact]
    public void A_short_wait_and_one_in_the_background_write_nothing()
    {
        _waits.Begin("the monitors")!.Dispose();
        using var background = _waits.BeginNested("OSD reports");
        _time.PassSecond();

        Assert.Empty(_terminal.ToString());
    }

    [Fact]
    public void The_innermost_wait_is_shown_and_only_messages_remain()
    {
        var command = _waits.Begin("the command")!;
        _time.PassSecond();
        Assert.Equal("Waiting for the command (1 s)", Screen);

        using var reports = _waits.BeginNested("OSD reports");
        _waits.WriteLine("a warning");
        _time.PassSecond();
        _time.PassSecond();
        Assert.Equal("a warning\nWaiting for OSD reports (2 s)", Screen);

        command.Dispose();
        _time.PassSecond();
        Assert.Equal("a warning\n", Screen);
    }

    /// <summary>Also fires disposed timers, as a real one may do once.</summary>
    private sealed class Ticks : TimeProvider
    {
        private TimerCallback? _callbacks;

        public void PassSecond() => _callbacks?.Invoke(null);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _callbacks += callback;
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
