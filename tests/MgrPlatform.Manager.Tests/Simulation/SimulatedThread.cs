using System.Collections.Concurrent;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>Runs asynchronous code only inside <see cref="Run"/>, in a repeatable order, and rethrows its failures there.</summary>
internal sealed class SimulatedThread : SynchronizationContext
{
    private readonly ConcurrentQueue<Action> _continuations = [];
    private readonly List<Task> _tasks = [];

    public override void Post(SendOrPostCallback d, object? state) => _continuations.Enqueue(() => d(state));

    public void Start(Func<Task> work) => Run(() => _tasks.Add(work()));

    /// <summary>Runs the action and every continuation that is ready. A nested call only queues its action.</summary>
    public void Run(Action action)
    {
        _continuations.Enqueue(action);
        var outer = Current;
        if (outer == this)
        {
            return;
        }

        SetSynchronizationContext(this);
        try
        {
            while (_continuations.TryDequeue(out var next))
            {
                next();
            }
        }
        finally
        {
            SetSynchronizationContext(outer);
        }

        _tasks.RemoveAll(static task => task.IsCompletedSuccessfully);
        _tasks.Find(static task => task.IsCompleted)?.GetAwaiter().GetResult();
    }
}
