using Jint;

namespace MgrPlatform.Script;

/// <summary>Lets other threads read the script's stack. Only the engine's thread may do that, so it responds between statements.</summary>
internal sealed class StackSampler(ScriptRun run) : Constraint
{
    private TaskCompletionSource<string?>? _request;
    private volatile bool _isBusy;

    /// <summary>Without this, Jint would call <see cref="Check"/> for every statement and disable its fast loops.</summary>
    public override bool IsAmortizable => true;

    /// <returns>Jint's stack trace; null if the script is idle, and empty if it became idle before the next check.</returns>
    public Task<string?> SampleAsync()
    {
        var created = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var request = Interlocked.CompareExchange(ref _request, created, null) ?? created;
        if (!_isBusy)
        {
            Respond(null);
        }

        return request.Task;
    }

    public void BeginTurn() => _isBusy = true;

    public void EndTurn()
    {
        _isBusy = false;
        Respond("");
    }

    public override void Check()
    {
        if (Volatile.Read(ref _request) is not null)
        {
            Respond(run.Engine.Advanced.StackTrace);
        }
    }

    public override void Reset()
    {
        // A request stays valid from one call into the engine to the next.
    }

    private void Respond(string? stack) => Interlocked.Exchange(ref _request, null)?.SetResult(stack);
}
