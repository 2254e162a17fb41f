using MgrPlatform.Modules.Hosting;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class LoopGuardTests
{
    private readonly MemoryBackend _backend = new();
    private readonly ManualTimeProvider _time = new();

    [Fact]
    public void A_step_that_throws_is_named_in_health_until_it_succeeds()
    {
        using var guard = new LoopGuard(_backend, _time, NullLogger.Instance, static _ => { });

        guard.Run("broken", static () => throw new FormatException());
        guard.Run("other", static () => { });
        Assert.Contains("'broken' fails with FormatException", _backend.Checks[LoopGuard.Code].Summary, StringComparison.Ordinal);

        guard.Run("broken", static () => { });
        Assert.Empty(_backend.Checks);
    }

    [Fact]
    public void A_stalled_step_is_named_in_health_until_it_returns()
    {
        using var guard = new LoopGuard(_backend, _time, NullLogger.Instance, static _ => { });
        var summary = "";

        guard.Run("slow", () =>
        {
            for (var second = 0; second < StallTimer.StallSeconds; second++)
            {
                _time.Advance(TimeSpan.FromSeconds(1));
            }

            summary = _backend.Checks[LoopGuard.Code].Summary;
        });

        Assert.Contains("'slow' has not returned", summary, StringComparison.Ordinal);
        Assert.Empty(_backend.Checks);
    }

    [Fact]
    public void The_work_between_steps_can_stall_and_an_idle_loop_cannot()
    {
        List<string> stalls = [];
        using var guard = new LoopGuard(_backend, _time, NullLogger.Instance, stalls.Add);
        _time.Advance(TimeSpan.FromHours(1));
        guard.BeginTurn();
        guard.Run("quick", static () => { });
        Assert.Empty(stalls);

        for (var second = 0; second < StallTimer.StallSeconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(["loop"], stalls);
        Assert.Single(_backend.Checks);
        guard.EndTurn();
        Assert.Empty(_backend.Checks);
    }
}
