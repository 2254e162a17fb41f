using System.Globalization;
using MgrPlatform.Consensus;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Logs why this monitor is not in a quorum, and what to do about it.</summary>
internal sealed class NoQuorumWarning(MonitorContext monitor, QuorumMachine machine)
{
    // Longer than an election or a monitor's startup takes.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private TimeSpan _nextAt;

    /// <summary>Called when a quorum forms, so that the first warning of the next outage is not rate-limited.</summary>
    public void Reset() => _nextAt = TimeSpan.Zero;

    /// <summary>Called on every tick without a quorum.</summary>
    public void LogIfDue(TimeSpan outside)
    {
        if (outside < Delay || monitor.Elapsed < _nextAt || machine.Rank < 0 || machine.Role == QuorumRole.Synchronizing)
        {
            return;
        }

        _nextAt = monitor.Elapsed + Interval;
        monitor.Effects.Add(new MonitorEffect.Report(LogLevel.Warning, Explain(outside)));
    }

    private string Explain(TimeSpan outside)
    {
        var broken = string.Join(", and between ", machine.BrokenLinks.Select(static link => $"mon.{link.One} and mon.{link.Other}"));
        if (broken.Length > 0)
        {
            // The others may have a quorum. The advice below would then split the cluster in two.
            return $"this monitor is not in a quorum: check the network and the firewall between {broken}";
        }

        if (machine.IsDiskFailing)
        {
            // The advice below would keep a store that is on a bad disk and has probably missed commits.
            return "this monitor is not in a quorum, and its disk is too slow. Check the disk, and that the other monitors are running";
        }

        var silent = string.Join(", ", machine.Silent.Select(static member => $"mon.{member.Name} ({member.Address})"));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"no quorum for {outside.TotalSeconds:0} s: {machine.Map.Majority} of {machine.Map.Members.Count} monitors are required. ")
            + (silent.Length > 0
                ? $"No response from {silent}; start them"
                : "All are reachable, but a monitor that lost its store counts only after it has synced from a quorum")
            + ". If too many stores are permanently lost, stop this monitor, run "
            + $"'mgrp mon map --data DIR --keep {monitor.Name}', and start it";
    }
}
