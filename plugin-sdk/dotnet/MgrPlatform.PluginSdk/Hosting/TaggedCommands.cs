namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>
/// Holds a <c>command</c> notification back until the sender of that command has its result. The host sends the result first, but the two
/// reach the module on different threads.
/// </summary>
internal sealed class TaggedCommands
{
    // A module that is not notified of commands never takes an entry out.
    private const int MaxEntries = 1024;

    // Another module may use the same tag: its notification must not wait for a slow command of this one.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly List<(string Tag, Task Delivered)> _sent = [];

    public Task<CommandReply> SendAsync(string tag, Func<Task<CommandReply>> send)
    {
        var delivered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_sent.Count == MaxEntries)
            {
                _sent.RemoveAt(0);
            }

            _sent.Add((tag, delivered.Task));
        }

        // Continuations run inline, so that the code after the sender's 'await' runs before the notification too.
        var reply = new TaskCompletionSource<CommandReply>();
        send().ContinueWith(
            sent =>
            {
                reply.SetFromTask(sent);
                delivered.SetResult();
            },
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return reply.Task;
    }

    /// <summary>Completes when one command with this tag has delivered its result; immediately if the module sent none.</summary>
    public async Task WhenDeliveredAsync(string tag, CancellationToken cancellationToken)
    {
        Task[] candidates;
        lock (_gate)
        {
            candidates = [.. _sent.Where(entry => entry.Tag == tag).Select(static entry => entry.Delivered)];
        }

        if (candidates.Length == 0)
        {
            return;
        }

        try
        {
            var first = await Task.WhenAny(candidates).WaitAsync(MaxDelay, cancellationToken).ConfigureAwait(false);
            lock (_gate)
            {
                _sent.RemoveAll(entry => entry.Delivered == first);
            }
        }
        catch (TimeoutException)
        {
            // The notification is for another module's command.
        }
    }
}
