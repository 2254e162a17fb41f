using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.DevCluster.Recording;

/// <summary>What a counter showed, and how fast it grew (a gauge does not).</summary>
/// <param name="Value">Of an average, the sum.</param>
/// <param name="Count">Of an average, how many were summed.</param>
internal sealed record RecordedCounter(PerfCounterType Type, double Value, double Count, double ValuePerSecond, double CountPerSecond)
{
    /// <summary>An average's sum grows with whole operations only, or the mean between two readings would waver.</summary>
    public RecordedCounter After(TimeSpan time)
    {
        var counted = Math.Floor(CountPerSecond * time.TotalSeconds);
        var grown = CountPerSecond > 0 ? counted * Math.Round(ValuePerSecond / CountPerSecond) : ValuePerSecond * time.TotalSeconds;
        return this with { Value = Value + grown, Count = Count + counted };
    }
}
