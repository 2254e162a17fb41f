namespace MgrPlatform.Modules.Backend;

/// <summary>What <c>get_assessment</c> simulates. The OSDs are added first.</summary>
/// <param name="Script">Ceph commands, as in a shell script.</param>
public sealed record AssessmentRequest(string Script)
{
    /// <summary>What <c>ceph -i</c> would give to the commands.</summary>
    public ReadOnlyMemory<byte> Input { get; init; }

    public IReadOnlyList<NewOsd> NewOsds { get; init; } = [];

    /// <summary>Whether the recovery after each failure is simulated too.</summary>
    public bool Rebuilds { get; init; }
}

/// <param name="Fixed">The raw usage of the empty OSD.</param>
/// <param name="Location">The names of its CRUSH buckets, by type. Missing buckets are created.</param>
public sealed record NewOsd(long Size, long Fixed, double CrushWeight, string? DeviceClass, IReadOnlyDictionary<string, string> Location);
