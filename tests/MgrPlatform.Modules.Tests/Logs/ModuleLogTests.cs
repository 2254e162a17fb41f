using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Logs;

public sealed class ModuleLogTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly ModuleLog _log;

    public ModuleLogTests() => _log = new ModuleLog("hello", NullLogger.Instance, _time);

    [Fact]
    public void The_last_lines_are_kept_oldest_first()
    {
        for (var line = 0; line < ModuleLog.KeptLines + 10; line++)
        {
            Write($"line {line}\n");
        }

        Assert.Equal(["line 508", "line 509"], _log.Tail(2).Select(line => line.Text));
        Assert.Equal(("line 10", ModuleLog.KeptLines), (_log.Tail(10_000)[0].Text, _log.Tail(10_000).Count));
        Assert.Empty(_log.Tail(-5));
    }

    [Fact]
    public void A_position_in_the_log_of_another_manager_skips_no_line()
    {
        var other = new ModuleLog("hello", NullLogger.Instance, _time);
        other.WriteState("on the other manager");
        Write("first");
        Write("second");

        var (lines, next) = _log.After(other.After(0, 10).Next, 10);

        Assert.Equal(["first", "second"], lines.Select(static line => line.Text));
        Assert.Empty(_log.After(next, 10).Lines);
    }

    [Fact]
    public void A_long_line_is_truncated_and_shows_its_original_length()
    {
        Write(new string('x', 10_000));

        Assert.Equal(new string('x', ModuleLog.LineLength) + "… (10000 characters)", _log.Tail(1)[0].Text);
    }

    [Fact]
    public void Lines_over_the_rate_limit_are_dropped_and_their_count_is_logged_later()
    {
        var line = new string('x', ModuleLog.LineLength - 64);
        for (var count = 0; count < ModuleLog.Burst / ModuleLog.LineLength; count++)
        {
            Write(line);
        }

        Assert.Equal(0, _log.Dropped);
        Write(line);
        Write(line);
        Assert.Equal(2, _log.Dropped);
        Assert.Equal(line, _log.Tail(1)[0].Text);

        _time.Advance(TimeSpan.FromSeconds(1));
        Write("again");

        var tail = _log.Tail(2);
        Assert.Equal(
            ("2 lines dropped: log rate limit exceeded", LogLevel.Warning, "host"), (tail[0].Text, tail[0].Level, tail[0].Source));
        Assert.Equal("again", tail[1].Text);
        Write("once more");
        Assert.Equal(["again", "once more"], _log.Tail(2).Select(kept => kept.Text));
    }

    [Fact]
    public void A_state_change_is_logged_while_the_module_exceeds_its_limit()
    {
        WriteUntilDropped();

        _log.WriteState("Failed");

        Assert.Equal(("host", "Failed"), (_log.Tail(1)[0].Source, _log.Tail(1)[0].Text));
    }

    [Fact]
    public void The_log_budget_refills_each_second_up_to_the_burst_size()
    {
        Assert.Equal(ModuleLog.Burst / 8192, WriteUntilDropped());
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ModuleLog.PerSecond / 8192, WriteUntilDropped());
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(ModuleLog.Burst / 8192, WriteUntilDropped());
    }

    [Fact]
    public void Lines_dropped_by_the_runner_are_counted()
    {
        _log.CountDropped(5);
        _log.CountDropped(-3);
        Write("now");

        Assert.Equal(5, _log.Dropped);
        Assert.Equal(["5 lines dropped: log rate limit exceeded", "now"], _log.Tail(5).Select(line => line.Text));
    }

    [Fact]
    public void Every_kept_line_is_passed_on()
    {
        List<string> passed = [];
        _log.OnLine = line => passed.Add($"{ModuleLogLine.Name(line.Level)} {line.Source} {line.Text}");

        _log.Write(LogLevel.Critical, "hello.sub", "help\r\n");

        Assert.Equal(["critical hello.sub help"], passed);
    }

    private void Write(string text) => _log.Write(LogLevel.Information, "stdout", text);

    private int WriteUntilDropped()
    {
        var before = _log.Dropped;
        for (var written = 0; ; written++)
        {
            Write(new string('x', 8192 - 64));
            if (_log.Dropped > before)
            {
                return written;
            }
        }
    }
}
