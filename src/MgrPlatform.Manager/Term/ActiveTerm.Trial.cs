using MgrPlatform.Manager.Pg;

namespace MgrPlatform.Manager.Term;

internal sealed partial class ActiveTerm
{
    public bool IsTickPending => Volatile.Read(ref _isTickPending);

    public PgMapSnapshot PublishedStatistics => _pgDocuments.Map;

    /// <summary>For the test of a module, which must not wait for the timer.</summary>
    public void TickEarly() => PostTick();
}
