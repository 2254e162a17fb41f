using System.Diagnostics;
using MgrPlatform.Linux;

namespace MgrPlatform.Commands.Tests;

public sealed class ThreadCpuLimitTests
{
    [Fact]
    public void Only_the_CPU_time_of_the_thread_counts_toward_the_limit()
    {
        var time = TimeSpan.FromMilliseconds(200);
        using var limit = new ThreadCpuLimit(time);

        Assert.False(limit.Token.WaitHandle.WaitOne(2 * time));

        var watch = Stopwatch.StartNew();
        while (!limit.Token.IsCancellationRequested)
        {
            Assert.True(watch.Elapsed < TimeSpan.FromMinutes(1), "the token was not cancelled");
        }
    }
}
