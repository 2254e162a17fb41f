using System.Net;

namespace MgrPlatform.Client.Monitors;

/// <summary>What happened to a connection to a monitor's address.</summary>
public enum ProbeOutcome
{
    /// <summary>It sent Ceph's banner, which a monitor also does outside a quorum.</summary>
    Responds,
    Refuses,

    /// <summary>The host accepted the connection, and the process sent nothing.</summary>
    Hangs,
    Unreachable,
}

/// <param name="Name">Empty if no monmap is known.</param>
/// <param name="Detail">The outcome in words, to follow the monitor's name.</param>
public sealed record ProbedMonitor(string Name, IPEndPoint Address, ProbeOutcome Outcome, string Detail)
{
    /// <summary>Such as <c>probing</c>; null unless the monitor's admin socket was read.</summary>
    public string? State { get; init; }

    public override string ToString() =>
        $"{(Name.Length > 0 ? $"mon.{Name} at " : "")}{Address} {Detail}"
        + (State is null ? "." : $", and its admin socket reports the state '{State}'.");
}

/// <summary>How each monitor looks from this host.</summary>
/// <param name="IsFromMonMap">False if the monitors are the configured addresses, which may be only some of them.</param>
public sealed record QuorumProbe(IReadOnlyList<ProbedMonitor> Monitors, bool IsFromMonMap)
{
    /// <summary>Whether a monitor has just replied to a request that needs a quorum.</summary>
    public bool IsServing { get; init; }

    /// <inheritdoc cref="MonitorClient.Refusal"/>
    public string? Refusal { get; init; }

    public int Needed => (Monitors.Count / 2) + 1;

    public int Responding => Monitors.Count(static monitor => monitor.Outcome == ProbeOutcome.Responds);

    /// <summary>Unlike an election, this needs an operator.</summary>
    public bool LacksMajority => !IsServing && Refusal is null && Responding < Needed;

    /// <summary>A line for each monitor, and the conclusion.</summary>
    public override string ToString()
    {
        var basis = IsFromMonMap ? "" : ", if the configuration lists all monitors";
        var advice = Responding < Needed
            ? "Start stopped monitors, check the hosts of those that hang, and check the addresses and the network."
            : "They may be in an election. If this lasts, check their clocks, their disks and the network between them.";
        string[] lines =
        [
            .. Monitors.Select(static monitor => $"  {monitor}"),
            $"Monitors that respond: {Responding} of {Monitors.Count}. A quorum needs {Needed}{basis}.",
            advice,
            "Do not erase or recreate a monitor's store: it may have the only current copy of the maps and keys.",
        ];
        return string.Join('\n', lines);
    }
}
