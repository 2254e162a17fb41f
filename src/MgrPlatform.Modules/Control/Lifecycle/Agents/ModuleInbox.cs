using System.Threading.Channels;
using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>
/// The inputs that wait for a module's agent. None is dropped, and the queue is bounded by construction: it holds one input of each kind
/// per run, and only the agent itself creates runs. Safe from any thread.
/// </summary>
internal sealed class ModuleInbox
{
    public const string Closed = "the manager is stopping";

    private readonly Lock _lock = new();
    private readonly List<Entry> _waiting = [];
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private bool _isClosed;

    /// <returns>Completes when the input has had its effect: with null, or with the reason why it could not.</returns>
    public Task<string?> Add(ModuleInput input)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return Task.FromResult<string?>(Closed);
            }

            var earlier = _waiting.Find(entry => entry.Input.GetType() == input.GetType() && RunOf(entry.Input) == RunOf(input));
            var reply = earlier?.Reply ?? new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);

            // The first report about a run has the cause. Of requests, the latest one counts, in its place in the order.
            if (earlier is null || RunOf(input) is null)
            {
                _waiting.RemoveAll(entry => entry.Reply == reply);
                _waiting.Add(new Entry(input, reply));
                _wake.Writer.TryWrite(true);
            }

            return reply.Task;
        }
    }

    /// <summary>Accepts no more inputs. Those that wait are still read.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            _wake.Writer.TryComplete();
        }
    }

    /// <summary>For one reader. Completes after <see cref="Close"/>.</summary>
    public async IAsyncEnumerable<Entry> ReadAllAsync()
    {
        await foreach (var _ in _wake.Reader.ReadAllAsync())
        {
            while (Take() is { } entry)
            {
                yield return entry;
            }
        }
    }

    /// <summary>What tells apart inputs of one type.</summary>
    private static (int Number, RunPhase? Phase)? RunOf(ModuleInput input) => input switch
    {
        ModuleInput.PhaseDone done => (done.Run, done.Phase),
        ModuleInput.OfRun report => (report.Run, null),
        ModuleInput.BackoffElapsed elapsed => (elapsed.Number, null),
        _ => null,
    };

    private Entry? Take()
    {
        lock (_lock)
        {
            if (_waiting is not [var first, ..])
            {
                return null;
            }

            _waiting.RemoveAt(0);
            return first;
        }
    }

    internal sealed record Entry(ModuleInput Input, TaskCompletionSource<string?> Reply);
}
