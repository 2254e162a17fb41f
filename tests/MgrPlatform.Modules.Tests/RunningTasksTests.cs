using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Tests;

public sealed class RunningTasksTests
{
    [Fact]
    public async Task A_fault_is_logged_once_and_the_other_tasks_are_still_awaited()
    {
        List<Exception> logged = [];
        var tasks = new RunningTasks(logged.Add);
        var (first, addedLater) = (new TaskCompletionSource(), new TaskCompletionSource());
        tasks.Add(first.Task);
        var all = tasks.WhenAllAsync();
        tasks.Add(addedLater.Task);

        first.SetException(new InvalidOperationException("on purpose"));

        Assert.False(all.IsCompleted);
        addedLater.SetResult();
        await all;
        Assert.Equal("on purpose", Assert.Single(logged).Message);
        Assert.Equal(0, tasks.Count);
        Assert.Throws<InvalidOperationException>(tasks.ThrowIfAnyFailed);
    }
}
