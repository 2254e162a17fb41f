namespace MgrPlatform.PluginSdk;

/// <summary>What a metric measures. The console formats its values accordingly.</summary>
public enum MetricUnit
{
    /// <summary>A plain number.</summary>
    None,

    /// <summary>A size in bytes.</summary>
    Bytes,

    /// <summary>A duration in seconds.</summary>
    Seconds,

    /// <summary>A fraction, where 1 is 100%.</summary>
    Ratio,
}
