namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>A counter's value at one moment.</summary>
/// <param name="Count">For an average, the number of samples in <paramref name="Value"/>.</param>
/// <param name="CountAgain">
/// Differs from <paramref name="Count"/> if the daemon updated the counter while reading it for the report.
/// </param>
public readonly record struct PerfCounterValue(ulong Value, ulong Count, ulong CountAgain);
