namespace MgrPlatform.Modules.Data.Backend;

/// <summary>Long work of a module, shown by <c>ceph -s</c>.</summary>
/// <param name="Fraction">From 0 to 1.</param>
public sealed record ProgressEvent(string Owner, string Id, string Message, double Fraction, bool AddToCephStatus)
{
    /// <summary>The line that replaces the manager's bar, such as a job's status or the bar of Ceph's <c>progress</c>; or null.</summary>
    public string? Bar { get; init; }
}
