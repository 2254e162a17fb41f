using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Runtimes.Sampling;

/// <summary>Writes the stacks of a run that seems to hang to its module's log, or the reason why there are none.</summary>
internal sealed class StackLog(IRunner runner, ModuleLog log, TimeProvider time)
{
    // More entries would displace the module's own last lines from 'module logs'.
    private const int MaxStacks = 50;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SignalTime = TimeSpan.FromMilliseconds(200);

    private int _isCollecting;

    /// <summary>For a run that may still recover, and so must not be pushed over its memory limit. Does not wait.</summary>
    public void Write(string why, long usedBytes, int limitMib) =>
        _ = WriteAsync(why, () => ProfileRules.MemoryBudget(runner, ProfileKind.Stacks, log.Module, usedBytes, limitMib, cgroup: null));

    /// <summary>Takes about a second at most, and never fails.</summary>
    public Task WriteBeforeKillAsync(string why) => WriteAsync(why, static () => { });

    private async Task WriteAsync(string why, Action checkMemory)
    {
        // Many commands can pass their deadline together.
        if (Interlocked.Exchange(ref _isCollecting, 1) == 1)
        {
            return;
        }

        try
        {
            await CollectAsync(why, checkMemory).WaitAsync(ResponseTimeout, time);
        }
        catch (TimeoutException)
        {
            // A late response is still logged. Python cannot respond while native code holds the GIL, but its signal handler can.
            if (runner.DumpStacks())
            {
                Warn($"{why}; its interpreter is blocked, and prints its stacks to stderr");
                await Task.Delay(SignalTime, time);
            }
        }
    }

    private async Task CollectAsync(string why, Action checkMemory)
    {
        try
        {
            var sampler = ProfileRules.SamplerOf(runner, ProfileKind.Stacks);
            checkMemory();
            var profile = await sampler.StacksAsync();
            Warn($"{why}; its stacks follow, innermost call first");
            foreach (var stack in profile.DescribeThreads().Take(MaxStacks))
            {
                Warn(stack);
            }
        }
        catch (CommandException error)
        {
            Warn($"{why}; its profiler returned no stacks: {error.Message}");
        }
        finally
        {
            Volatile.Write(ref _isCollecting, 0);
        }
    }

    private void Warn(string text) => log.Write(LogLevel.Warning, ModuleLog.HostSource, text);
}
