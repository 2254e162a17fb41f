using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>
/// The part of <see cref="ModuleMachine"/> that decides when a failed or blocked module works again. A load proves little, because most
/// modules fail in <c>serve</c>, so an automatic retry has to serve for a while first.
/// </summary>
internal sealed class Probation(RestartBudget budget, List<ModuleEffect> effects)
{
    /// <summary>A run that served for longer did work, so its failure says nothing about the next attempt.</summary>
    private static readonly TimeSpan ShortLife = TimeSpan.FromSeconds(30);

    private (int Run, TimeSpan Since)? _serving;
    private TimeSpan _lastLife;

    /// <summary>The module is being retried automatically. New code, or an operator's reload, is trusted as soon as it loads.</summary>
    public bool IsRetrying { get; set; }

    public TimeSpan? ServingSince(int? run) => _serving is { } serving && serving.Run == run ? serving.Since : null;

    /// <param name="isDoubted">The module is still reported as failed or blocked.</param>
    public void NoteServing(int run, TimeSpan now, bool isDoubted)
    {
        _serving = (run, now);
        if (isDoubted)
        {
            // It must outlive the last attempt, which may have failed only at its first periodic task.
            var longer = _lastLife < ShortLife ? _lastLife * 2 : TimeSpan.Zero;
            effects.Add(new ModuleEffect.ArmProbation(run, longer > budget.ProvenAfter ? longer : budget.ProvenAfter));
        }
    }

    public void NoteFailure(int run, TimeSpan now) => _lastLife = now - (ServingSince(run) ?? now);
}
