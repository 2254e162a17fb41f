namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>What a counter's value is.</summary>
[Flags]
public enum PerfCounterKind : byte
{
    None = 0,

    /// <summary>Nanoseconds.</summary>
    Time = 1,
    Number = 2,

    /// <summary>A sum and its number of samples.</summary>
    Average = 4,

    /// <summary>It only grows; without this bit it is a gauge.</summary>
    Counter = 8,

    /// <summary>In a report to a manager, a histogram is a single zero.</summary>
    Histogram = 16,
}
