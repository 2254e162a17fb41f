using System.Collections.Concurrent;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Control.Lifecycle.Stores;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>
/// Remembers which folder's code failed last, and its first error, so that a failure of a new version is neither missed nor confused with
/// one of the old version. Safe from any thread.
/// </summary>
internal sealed class FailureTracker
{
    private readonly ConcurrentDictionary<string, Failure> _work = new(StringComparer.Ordinal);
    private volatile Candidate? _candidate;
    private volatile Failure? _failure;

    /// <summary>What a failed version leaves behind after a rollback.</summary>
    public WrittenKeys Written { get; } = new();

    /// <returns>Null unless the most recent failure since <see cref="Clear"/> was one of the code in this folder.</returns>
    public string? ReasonFor(string folder) => _failure is { } failure && failure.Folder == folder ? failure.Reason : null;

    /// <returns>Null unless a schedule that is not ignored has failed in this folder's code since <see cref="Clear"/>.</returns>
    public string? WorkReasonFor(string folder, IReadOnlyCollection<string> ignored) => _work
        .Where(failed => failed.Value.Folder == folder && !ignored.Contains(failed.Key))
        .Select(static failed => failed.Value.Reason)
        .FirstOrDefault();

    public void Clear()
    {
        _failure = null;
        _work.Clear();
        Written.Clear();
    }

    public void NoteWorkFailure(string folder, string name, string reason) =>
        _work[name] = new Failure(folder, reason);

    public void NoteStart(int run, string folder) => _candidate = new Candidate(run, folder);

    /// <summary>Takes one step of the module's machine, before its effects are carried out.</summary>
    public void NoteStep(ModuleInput input, ModuleRun? current, IEnumerable<ModuleEffect> effects)
    {
        switch (input)
        {
            case ModuleInput.RunFaulted faulted when faulted.Run == current?.Number:
                Add(current.Plugin.Folder, faulted.Reason);
                break;
            case ModuleInput.RunEnded { IsBlameless: false } ended when ended.Run == current?.Number:
                Add(current.Plugin.Folder, ended.Reason);
                break;
            case ModuleInput.Failure { Obstacle: not null }:
                break; // The host could not even try the code, for example because its disk is full.
            default:
                if (_candidate is { } candidate
                    && effects.OfType<ModuleEffect.LoadFailed>().FirstOrDefault(failed => failed.Run == candidate.Run) is { } notLoaded)
                {
                    Add(candidate.Folder, notLoaded.Reason);
                }

                break;
        }
    }

    private void Add(string folder, string reason)
    {
        if (_failure?.Folder != folder)
        {
            _failure = new Failure(folder, reason);
        }
    }

    private sealed record Candidate(int Run, string Folder);

    private sealed record Failure(string Folder, string Reason);
}
