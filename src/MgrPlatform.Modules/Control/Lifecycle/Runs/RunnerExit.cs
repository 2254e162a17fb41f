using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Runtimes;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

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
