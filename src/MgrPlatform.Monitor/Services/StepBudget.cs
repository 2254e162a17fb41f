namespace MgrPlatform.Monitor.Services;

/// <summary>
/// Limits the work of one step of the monitor's loop, which must also renew leases and send heartbeats. Code that serves many clients in
/// a row checks <see cref="IsSpent"/> and leaves the rest for a later step.
/// </summary>
internal sealed class StepBudget
{
    /// <summary>
    /// The bytes that one step may send. The driver encodes and encrypts messages after the step, so their cost is estimated from
    /// their size.
    /// </summary>
    public const long BytesPerStep = 4 * 1024 * 1024;

    /// <summary>Writing to a socket costs about as much as encrypting this many bytes.</summary>
    public const long BytesPerMessage = 8 * 1024;

    /// <summary>A piece of a history, such as missed OSD maps, ends with the version that reaches this size.</summary>
    public const long BytesPerPiece = 1024 * 1024;

    /// <summary>The most versions in one piece. It is the default of Ceph's <c>osd_map_message_max</c>.</summary>
    public const int VersionsPerPiece = 40;

    private long? _left;

    public ILoopPressure? Pressure { get; set; }

    /// <summary>Always false before the first <see cref="BeginStep"/>.</summary>
    public bool IsSpent => _left <= 0 || Pressure?.IsStepOverdue == true;

    public void BeginStep() => _left = BytesPerStep;

    public void Charge(long bytes) => _left -= bytes;
}
