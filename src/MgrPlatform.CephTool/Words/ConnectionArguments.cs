using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Commands.Keys;
using MgrPlatform.Configuration;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool.Words;

/// <summary>The options of Ceph's CLI that select the cluster and the client identity. None is set by default.</summary>
public sealed record ConnectionArguments
{
    private const int MaxTimeout = 24 * 60 * 60;

    private static readonly ImmutableSortedDictionary<string, string> NoOptions =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    public string? Conf { get; private init; }

    public string? Cluster { get; private init; }

    /// <summary>The client's full name, such as <c>client.admin</c>.</summary>
    public string? Name { get; private init; }

    /// <summary>How long to look for a monitor; null for the configuration's <c>client_mount_timeout</c>.</summary>
    public TimeSpan? Timeout { get; private init; }

    /// <summary>The option values that override ceph.conf.</summary>
    public ImmutableSortedDictionary<string, string> Overrides { get; private init; } = NoOptions;

    /// <summary>The values of <c>--default-NAME</c>, which ceph.conf overrides.</summary>
    public ImmutableSortedDictionary<string, string> Defaults { get; private init; } = NoOptions;

    /// <summary>Whether the command line itself selects the monitors.</summary>
    public bool NamesMonitors { get; private init; }

    /// <summary>Whether the command line itself names a real cluster, so that no dev cluster is looked for.</summary>
    public bool NamesCluster { get; private init; }

    /// <summary><c>--name</c> takes precedence over <c>--id</c>, in either order.</summary>
    private bool HasFullName { get; init; }

    /// <returns>The error message, or null if the client accepts the value.</returns>
    internal static string? FindProblem(CommandLineArgument option, bool isTrailing)
    {
        if (option.Problem is null)
        {
            // After "config-key get", --key is the name of a stored value.
            return isTrailing && option.Name == "key" && Keyring.ParseKey(option.Value) is null ? $"--key: {Keyring.MalformedKey}" : null;
        }

        var isTimeout = option.Name is "client_mount_timeout" or "rados_mon_op_timeout" or "rados_osd_op_timeout";
        // Unlike Ceph, mgrp accepts fractions such as 0.5 for these timeouts.
        return isTimeout && ConfigValue.TryParseDuration(option.Value, out _) ? null : option.Problem;
    }

    /// <summary>Keeps the values as a base that further arguments can override.</summary>
    internal ConnectionArguments AsInherited() => this with { NamesMonitors = false, NamesCluster = false, HasFullName = false };

    /// <summary>A running dev cluster takes precedence over the monitors in <c>CEPH_ARGS</c>.</summary>
    internal ConnectionArguments ForDevCluster(string conf) =>
        this with { Conf = conf, Overrides = NamesMonitors ? Overrides : Overrides.Remove("mon_host") };

    /// <exception cref="CommandLineException">The value is invalid.</exception>
    internal ConnectionArguments WithFlag(string flag, string value) => flag switch
    {
        "conf" => this with { Conf = value, NamesMonitors = true, NamesCluster = true },
        "cluster" => this with { Cluster = value, NamesMonitors = true, NamesCluster = true },
        "name" => this with { Name = value, HasFullName = true, NamesCluster = true },
        "id" when !HasFullName => this with { Name = $"client.{value}", NamesCluster = true },
        "connect-timeout" => this with { Timeout = ParseTimeout(value) },
        _ => this, // --no-config-file and --no-mon-config are accepted for the scripts that pass them.
    };

    /// <param name="isTrailing">The option follows the start of the command, so it may be meant for the command.</param>
    internal ConnectionArguments WithOption(CommandLineArgument option, bool isTrailing)
    {
        if (option.Kind == ArgumentKind.Default)
        {
            return this with { Defaults = Defaults.SetItem(option.Name, option.Value) };
        }

        return this with
        {
            Overrides = Overrides.SetItem(option.Name, option.Value),
            NamesMonitors = NamesMonitors || option.Name == "mon_host",
            NamesCluster = NamesCluster || !isTrailing || option.Name is "mon_host" or "keyring" or "keyfile" or "key",
        };
    }

    private static TimeSpan? ParseTimeout(string value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) && seconds <= MaxTimeout
            ? seconds == 0 ? null : TimeSpan.FromSeconds(seconds)
            : throw new CommandLineException($"ceph: --connect-timeout takes whole seconds, not '{value}'");
}
