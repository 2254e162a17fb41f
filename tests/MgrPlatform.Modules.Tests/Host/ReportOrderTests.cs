using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The cluster keeps the last report of the modules: one that is overtaken would hide a module's commands for good.</summary>
public sealed class ReportOrderTests
{
    [Fact]
    public async Task A_report_does_not_overtake_one_that_is_in_progress()
    {
        var token = TestContext.Current.CancellationToken;
        await using var test = await TestModuleHost.StartAsync(static (_, _) => { });
        await test.Host.WhenSettledAsync(token);
        var second = new Thread(() => test.Host.WhenSettledAsync(token).Wait(token));
        var (reports, overtaking) = (0, -1);
        test.Backend.Reporting = () =>
        {
            if (Interlocked.Increment(ref reports) == 1)
            {
                second.Start();
                SpinWait.SpinUntil(() => (second.ThreadState & (ThreadState.WaitSleepJoin | ThreadState.Stopped)) != 0, Eventually.Limit);
                Volatile.Write(ref overtaking, Volatile.Read(ref reports) - 1);
            }
        };

        await test.Host.WhenSettledAsync(token);

        Assert.True(second.Join(Eventually.Limit));
        Assert.Equal(0, Volatile.Read(ref overtaking));
    }
}
