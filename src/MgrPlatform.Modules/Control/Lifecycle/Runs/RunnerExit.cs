using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Runtimes;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Finds out why a runner's connection has closed.</summary>
internal static class RunnerExit
{
    /// <summary>The connection closes a moment before the exit status of the process is known.</summary>
    public static async Task<string> ExplainAsync(IRunner runner, TimeProvider time)
    {
        Task wait = runner.Ended.WaitAsync(TimeSpan.FromSeconds(3), time, CancellationToken.None);
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return runner.Ended.IsCompletedSuccessfully ? ModuleText.OneLine(await runner.Ended) : "it exited";
    }
}
