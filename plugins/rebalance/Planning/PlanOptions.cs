namespace MgrPlatform.Plugins.Rebalance.Planning;

internal sealed record PlanOptions
{
    public double FullRatio { get; init; } = 0.95;

    public double BackfillFullRatio { get; init; } = 0.90;

    public double NearFullRatio { get; init; } = 0.85;

    /// <summary>Whether OSDs with a strongly lowered weight receive data too.</summary>
    public bool IgnoresWeights { get; init; }

    /// <summary>Whether undeleted PGs count as gone. A job can assume that, because it checks each move again before it starts.</summary>
    public bool AssumesDeletion { get; init; }

    /// <summary>Balancing moves data only between OSDs of this class.</summary>
    public string? DeviceClass { get; init; }

    /// <summary>Balancing moves only PGs of this pool.</summary>
    public string? Pool { get; init; }

    /// <summary>Balancing moves no more than this.</summary>
    public long? MaxBytes { get; init; }

    /// <summary>OSDs that receive nothing and do not count as capacity, such as drained ones.</summary>
    public IReadOnlySet<int> Excluded { get; init; } = new HashSet<int>();

    /// <summary>The smallest relative gain that is worth a plan. It keeps normal growth of PGs from moving data all the time.</summary>
    public double MinGain { get; init; } = 0.01;
}
