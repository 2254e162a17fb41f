using System.Diagnostics;
using System.Net;

namespace MgrPlatform.TestKit.Ceph;

/// <summary>A cluster that starts with mgrp monitors and nothing else.</summary>
/// <param name="Mgrp">Returns the command that runs <c>mgrp</c> with the given arguments.</param>
public sealed record MgrpMonitorPlan(int Count, Func<string[], ProcessStartInfo> Mgrp)
{
    /// <summary>The type of the keys, or null for mgrp's default. Ceph 16.2 supports only <c>aes</c>.</summary>
    public string? Cipher { get; init; }

    /// <summary>Options of the monitors, each as <c>NAME=VALUE</c>.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The loopback address of all daemons.</summary>
    public IPAddress Host { get; init; } = IPAddress.Loopback;
}
