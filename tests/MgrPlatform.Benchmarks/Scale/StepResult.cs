using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>What one step or command cost the monitors or the manager. "Own" values exclude the processes of modules.</summary>
internal sealed record StepResult(string Name)
{
    public string? Error { get; init; }

    /// <summary>The installed Ceph has no such command.</summary>
    public bool IsUnsupported { get; init; }

    public int Runs { get; init; } = 1;

    public double CpuSeconds { get; init; }

    /// <summary>The lowest and highest CPU time of several runs.</summary>
    public (double Min, double Max) CpuRange { get; init; }

    public double OwnCpuSeconds { get; init; }

    public double MemoryMib { get; init; }

    public double OwnMemoryMib { get; init; }

    public uint Epochs { get; init; }

    public int Elections { get; init; }

    /// <summary>Simulated OSDs that lost a session during the step.</summary>
    public int DroppedSessions { get; init; }

    /// <summary>Null unless the step is a read command.</summary>
    public int? ReplyBytes { get; init; }

    /// <summary>The cost of each further call of a short command; <see cref="CpuSeconds"/> is that of the first.</summary>
    public double? RepeatedSeconds { get; init; }

    private string Range => Runs > 1 ? FormattableString.Invariant($", total from {CpuRange.Min:0.000} to {CpuRange.Max:0.000}") : "";

    /// <summary>One result per name, with the median of each cost. A step that failed once has failed.</summary>
    public static List<StepResult> Medians(IEnumerable<StepResult> results) =>
        [.. results.GroupBy(static result => result.Name).Select(static runs => Median([.. runs]))];

    public override string ToString() => this switch
    {
        { Error: not null } => $"FAILED: {Error}",
        { IsUnsupported: true } => "no such command",
        { RepeatedSeconds: { } repeated } =>
            FormattableString.Invariant($"{repeated * 1000:0.000} ms (first call {CpuSeconds * 1000:0.00}), {ReplyBytes} bytes"),
        { ReplyBytes: not null } => FormattableString.Invariant($"{CpuSeconds * 1000:0.000} ms, {ReplyBytes} bytes"),
        _ => FormattableString.Invariant(
            $"{CpuSeconds:0.000} s (own {OwnCpuSeconds:0.000}{Range}), {MemoryMib:0} MiB (own {OwnMemoryMib:0}), {Epochs} epochs"),
    };

    private static StepResult Median(List<StepResult> runs)
    {
        return runs.Find(static run => run.Error is not null) ?? runs[^1] with
        {
            Runs = runs.Count,
            CpuSeconds = Of(static run => run.CpuSeconds),
            CpuRange = (runs.Min(static run => run.CpuSeconds), runs.Max(static run => run.CpuSeconds)),
            OwnCpuSeconds = Of(static run => run.OwnCpuSeconds),
            MemoryMib = Of(static run => run.MemoryMib),
            OwnMemoryMib = Of(static run => run.OwnMemoryMib),
            RepeatedSeconds = runs.Exists(static run => run.RepeatedSeconds is not null) ? Of(static run => run.RepeatedSeconds) : null,
        };

        double Of(Func<StepResult, double?> cost)
        {
            var samples = new Samples();
            samples.AddRange(runs.Select(cost).OfType<double>());
            return samples.P50;
        }
    }
}
