using MgrPlatform.Linux;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// Limits how many modules load at a time, because loads that compete for the CPUs would all come close to their timeout. A load that
/// only waits, for example for the storage, gives its slot to the next one. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // The semaphore has no wait handle, and a load may return its slot after the host has stopped.
internal sealed class StartSlots(int count, TimeProvider time)
#pragma warning restore CA1001
{
    private const int SamplesToWait = 3;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>For a load in an endless loop, or with a long build.</summary>
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _free = new(count);

    /// <param name="findRunner">Returns null until the load has started its process.</param>
    public async Task<T> RunAsync<T>(Func<Task<T>> load, Func<IRunner?> findRunner, CancellationToken cancellationToken)
    {
        await _free.WaitAsync(cancellationToken);
        Task<T> loading;
        try
        {
            loading = load();
            var started = time.GetTimestamp();
            for (var idle = 0; idle < SamplesToWait && !loading.IsCompleted && time.GetElapsedTime(started) < MaxHold;)
            {
                await loading.CompletesWithinAsync(SampleInterval, time, CancellationToken.None);
                idle = !loading.IsCompleted && findRunner() is { } runner && !WantsCpu(runner) ? idle + 1 : 0;
            }
        }
        finally
        {
            _free.Release();
        }

        return await loading;
    }

    private static bool WantsCpu(IRunner runner) =>
        runner.ProcessId is { } id && ProcessTable.Threads(id).Any(static thread => thread.State == 'R');
}
