namespace MgrPlatform.PluginSdk;

/// <summary>A counter's value at one moment.</summary>
/// <param name="Time">When it was reported.</param>
/// <param name="Value">The value, or the sum for an average.</param>
/// <param name="Count">The number of values in an average; otherwise 0.</param>
public readonly record struct ModuleCounterSample(DateTimeOffset Time, double Value, ulong Count);
