using System.Diagnostics.CodeAnalysis;

namespace MgrPlatform.Manager.Term;

/// <summary>Cancels the background work of a term when the term begins to stop.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and must outlive the term's scope.")]
internal sealed class TermCancellation
{
    private readonly CancellationTokenSource _source = new();

    public CancellationToken Token => _source.Token;

    public Task CancelAsync() => _source.CancelAsync();
}
