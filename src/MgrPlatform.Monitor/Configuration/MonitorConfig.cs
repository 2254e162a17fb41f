using System.Collections.Immutable;
using MgrPlatform.Configuration;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>
/// A monitor's own options as texts. Of these each later one wins: the default, the start, <c>config set</c>, <c>tell</c>.
/// </summary>
public sealed record MonitorConfig(ImmutableDictionary<string, string> Started)
{
    public ImmutableDictionary<string, string> Stored { get; init; } = [];

    /// <summary>They end with the process.</summary>
    public ImmutableDictionary<string, string> Told { get; init; } = [];

    public string this[string name] => Find(name) ?? throw new KeyNotFoundException($"Ceph has no option {name}");

    /// <summary>As Ceph prints it; null when there is no such option.</summary>
    public string? Find(string name) => ConfigSchema.Find(name) is { } option ? Normal(option, FindSet(name) ?? option.Default) : null;

    /// <summary>Null while it has its default. Text that does not fit the option (<c>config set --force</c>) is passed over.</summary>
    public string? FindSet(string name) => Fitting(name, Told) ?? Fitting(name, Stored) ?? Fitting(name, Started);

    public bool Flag(string name) => this[name] == "true";

    internal static string Normal(ConfigOption option, string text) => ConfigValue.TryParse(option, text, out var value, out _)
        ? value
        : text;

    private static string? Fitting(string name, ImmutableDictionary<string, string> level) =>
        level.TryGetValue(name, out var text)
        && (ConfigSchema.Find(name) is not { } option || ConfigValue.TryParse(option, text, out _, out _))
            ? text
            : null;
}
