namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>The requests whose outcome is not known yet. Used only by the agent's loop.</summary>
internal sealed class PendingReplies
{
    private readonly List<(int FirstRun, TaskCompletionSource<string?> Reply)> _reloads = [];
    private readonly List<TaskCompletionSource<string?>> _attaches = [];
    private readonly List<TaskCompletionSource<string?>> _suspensions = [];

    /// <param name="firstRun">The first run that loads what is on disk now.</param>
    public void AddReload(int firstRun, TaskCompletionSource<string?> reply) => _reloads.Add((firstRun, reply));

    public void AddAttach(TaskCompletionSource<string?> reply) => _attaches.Add(reply);

    public void AddSuspension(TaskCompletionSource<string?> reply) => _suspensions.Add(reply);

    public void CompleteSuspensions()
    {
        _suspensions.ForEach(static reply => reply.TrySetResult(null));
        _suspensions.Clear();
    }

    /// <param name="problem">Null when the run has loaded.</param>
    public void CompleteReloads(int run, string? problem)
    {
        foreach (var (_, reply) in _reloads.Where(reload => reload.FirstRun <= run))
        {
            reply.TrySetResult(problem);
        }

        _reloads.RemoveAll(reload => reload.FirstRun <= run);
    }

    /// <param name="problem">Null when the host is listening for the run.</param>
    public void CompleteAttaches(string? problem)
    {
        _attaches.ForEach(reply => reply.TrySetResult(problem));
        _attaches.Clear();
    }
}
