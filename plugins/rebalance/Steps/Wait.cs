namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>Why a job or one of its moves cannot go on.</summary>
/// <param name="Remedy">What an operator can do if the wait does not end; null if the reason includes that.</param>
internal sealed record Wait(string Reason, string? Remedy = null)
{
    /// <summary>False if Ceph does not remove the cause automatically.</summary>
    public bool CanEnd { get; init; } = true;

    public bool IsForDeletion { get; init; }

    public bool IsForDownOsd { get; init; }

    public string WithRemedy => Remedy is null ? Reason : $"{Reason}; {Remedy}";
}
