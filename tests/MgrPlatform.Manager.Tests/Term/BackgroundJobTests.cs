using MgrPlatform.Manager.Term;
using MgrPlatform.TestKit;

namespace MgrPlatform.Manager.Tests.Term;

public sealed class BackgroundJobTests
{
    [Fact]
    public async Task A_run_that_throws_is_logged_and_a_cancelled_one_is_not()
    {
        List<string> lines = [];
        using var logger = new CallbackLogger { Logged = (_, line) => lines.Add(line) };
        var job = new BackgroundJob("counting", logger);

        job.Start(static () => Task.FromException(new InvalidOperationException("planted")));
        await job.Completion;
        job.Start(static () => throw new OperationCanceledException());
        await job.Completion;

        Assert.Equal(["Internal error while counting"], lines);
        Assert.True(job.IsIdle);
    }
}
