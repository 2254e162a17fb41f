using System.Runtime.ExceptionServices;

namespace MgrPlatform.Threading;

/// <summary>Background tasks that their owner waits for when it stops. A task that fails is reported as soon as it fails.</summary>
/// <param name="logFault">Called once for each task that fails or is cancelled.</param>
public sealed class RunningTasks(Action<Exception> logFault)
{
    private readonly Lock _gate = new();
    private readonly HashSet<Task> _running = [];
    private Exception? _firstFault;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _running.Count;
            }
        }
    }

    /// <summary>Starts a task on the thread pool.</summary>
    public void Run(Func<Task> body) => Add(Task.Run(body));

    /// <summary>Tracks a task that has already started.</summary>
    public void Add(Task task)
    {
        lock (_gate)
        {
            _running.Add(task);
        }

        task.ContinueWith(Remove, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    /// <summary>Waits for all tasks, including those that are added meanwhile. Does not throw their exceptions.</summary>
    public async Task WhenAllAsync()
    {
        while (Snapshot() is { Length: > 0 } running)
        {
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Array.ForEach(running, Remove);
        }
    }

    /// <summary>Throws the exception of the first task that failed, if one did.</summary>
    public void ThrowIfAnyFailed()
    {
        if (Volatile.Read(ref _firstFault) is { } fault)
        {
            ExceptionDispatchInfo.Throw(fault);
        }
    }

    private Task[] Snapshot()
    {
        lock (_gate)
        {
            return [.. _running];
        }
    }

    private void Remove(Task task)
    {
        lock (_gate)
        {
            if (_running.Remove(task) && !task.IsCompletedSuccessfully)
            {
                var fault = task.Exception?.InnerException ?? new TaskCanceledException(task);
                _firstFault ??= fault;
                logFault(fault);
            }
        }
    }
}
