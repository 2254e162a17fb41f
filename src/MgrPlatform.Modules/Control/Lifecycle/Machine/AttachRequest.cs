namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>The part of <see cref="ModuleMachine"/> for <c>module attach</c>, after which a person starts the next run by hand.</summary>
internal sealed class AttachRequest(RunSequence runs)
{
    private int? _run;

    /// <summary>It waits for another run to load or stop.</summary>
    public bool IsQueued { get; set; }

    /// <summary>The candidate is the run that the person starts.</summary>
    public bool HasCandidate => _run is not null && _run == runs.Candidate;

    /// <summary>The command line that starts the run; null while the host is not listening for one.</summary>
    public string? CommandLine { get => HasCandidate ? field : null; set; }

    public void Begin(int run)
    {
        IsQueued = false;
        CommandLine = null;
        _run = run;
    }

    public void Cancel()
    {
        IsQueued = false;
        if (HasCandidate)
        {
            runs.Kill(_run, "the attach was cancelled");
        }
    }
}
