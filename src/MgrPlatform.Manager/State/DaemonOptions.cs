using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.State;

/// <summary>A daemon's options as it reported them when it opened its session.</summary>
/// <param name="Config">The explicitly set options; null when the daemon has reported none.</param>
/// <param name="Defaults">All options with their defaults; empty when the daemon has reported none.</param>
public sealed record DaemonOptions(DaemonConfig? Config, IReadOnlyDictionary<string, string> Defaults);
