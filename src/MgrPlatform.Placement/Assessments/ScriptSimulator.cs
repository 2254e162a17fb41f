using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Applies the commands of a script to a copy of the OSD map, with the monitors' own code.</summary>
internal sealed class ScriptSimulator(OsdMap map, Baseline baseline) : IDisposable
{
    /// <summary>These change the map, but what matters about them is not in the placement of PGs.</summary>
    private static readonly string[] OtherEffects =
    [
        "osd lost", "osd force-create-pg", "osd blocklist", "osd blacklist", "osd tier", "osd pg-temp", "osd primary-temp",
        "osd pool set-quota", "osd pool rmsnap", "osd pool force-remove-snap", "osd pool application disable", "osd pool application rm",
        "osd set-require-min-compat-client",
    ];

    /// <summary>The autoscaler acts on most of these later.</summary>
    private static readonly string[] PoolSettingsWithOtherEffects =
    [
        "eio", "pg_autoscale_mode", "pg_autoscale_bias", "pg_num_min", "pg_num_max", "target_size_bytes", "target_size_ratio", "bulk",
        "allow_ec_overwrites", "allow_ec_optimizations",
    ];

    private readonly ScratchMonitor _monitor = new(map, baseline.Settings.OfMonitors(map));

    public OsdMap Map => _monitor.Map;

    private static CommandTable Table => field ??= CommandCatalog.Manager.Table.Or(CommandCatalog.Monitor.Table);

    /// <returns>Their IDs.</returns>
    /// <exception cref="CommandException">A location or device class is not valid.</exception>
    public int[] AddOsds(IReadOnlyList<NewOsd> osds)
    {
        var ids = _monitor.StartOsds(osds.Count);
        foreach (var deviceClass in ids.Zip(osds).Where(static osd => osd.Second.DeviceClass is not null).GroupBy(
            static osd => osd.Second.DeviceClass!, static osd => $"{osd.First}"))
        {
            Run(["osd", "crush", "set-device-class", deviceClass.Key, .. deviceClass], default);
        }

        foreach (var (id, osd) in ids.Zip(osds))
        {
            var location = osd.Location.Select(static bucket => $"{bucket.Key}={bucket.Value}");
            Run(["osd", "crush", "add", $"osd.{id}", FormattableString.Invariant($"{osd.CrushWeight:0.0########}"), .. location], default);
            baseline.Usage.AddOsd(id, osd.Size, osd.Fixed);
        }

        return ids;
    }

    /// <exception cref="CommandException">Ceph would refuse the command.</exception>
    public Outcome Run(ScriptCommand command, ReadOnlyMemory<byte> input) => command switch
    {
        { NeedsShell: true } => new(Gap: "it needs a shell"),
        { Words: ["-s" or "--status" or "-w" or "--watch"] } => new(),
        _ when command.Words.Any(static word => word is "-i" or "--in-file") => new(Gap: "it reads a file"),
        { Words: ["osd", "crush" or "purge", ..] } => EditCrush(command.Words, input),
        _ => Run(command.Words, input),
    };

    public void Dispose() => _monitor.Dispose();

    /// <summary>Our monitors cannot change the older kinds of bucket, but Ceph's can.</summary>
    private Outcome EditCrush(IReadOnlyList<string> words, ReadOnlyMemory<byte> input)
    {
        try
        {
            return Run(words, input);
        }
        catch (CommandException error) when (Math.Abs(error.Errno) == Errno.NotSupported)
        {
            return new(Gap: $"of a limit of the simulation: {error.Message}");
        }
    }

    private Outcome Run(IReadOnlyList<string> words, ReadOnlyMemory<byte> input)
    {
        var binding = ArgumentBinder.Bind(Table, words);
        if (binding is not { Command: { } command, Entry: { } entry })
        {
            return binding.Entry is null
                ? new(Gap: "it is not a command of the monitors")
                : throw new CommandException(Errno.Invalid, binding.Error);
        }

        if (!entry.Declaration.Traits.HasFlag(CommandTraits.Write))
        {
            return new();
        }

        var prefix = entry.Prefix;
        if (prefix is "osd purge" or "osd destroy")
        {
            return new(Reply: Remove(prefix, command));
        }

        if (prefix == "osd require-osd-release")
        {
            return new(Gap: "it depends on the versions of the daemons");
        }

        if (!_monitor.Handles(prefix))
        {
            return new(Gap: "it does not change the OSD map directly");
        }

        var before = Map;
        var reply = _monitor.Run(command, input);
        ReachNewPgTargets(before);
        var hasOtherEffects = OtherEffects.Any(other => prefix.StartsWith(other, StringComparison.Ordinal))
            || (prefix == "osd pool set" && PoolSettingsWithOtherEffects.Contains($"{command["var"]}"));
        return new(hasOtherEffects ? "only its effect on the present placement is known" : null, reply);
    }

    /// <summary>The manager checks these commands, and then passes them to the monitors.</summary>
    private string Remove(string prefix, JsonObject command)
    {
        var isForced = command.ContainsKey("force") || command.ContainsKey("yes_i_really_mean_it");
        var name = $"{command["id"]}";
        if (!isForced && int.TryParse(name.Split('.')[^1], out var osd) && baseline.Usage.Find(osd) is { HeldPgs: > 0 and var pgs })
        {
            throw new CommandException(Errno.Busy, $"osd.{osd} still has {pgs} PGs, so the command needs --force");
        }

        var id = command["id"]!.DeepClone();
        return _monitor.Run(new JsonObject { ["prefix"] = $"{prefix}-actual", ["id"] = id, ["yes_i_really_mean_it"] = true });
    }

    private void ReachNewPgTargets(OsdMap before)
    {
        foreach (var (id, pool) in Map.Client.Pools.ToList())
        {
            var old = before.Client.Pools.GetValueOrDefault(id);
            var isNewTarget = old?.PgCountTarget != pool.PgCountTarget || old.PgpCountTarget != pool.PgpCountTarget;
            if (isNewTarget && (pool.PgCountTarget != pool.PgCount || pool.PgpCountTarget != pool.PgpCount))
            {
                _monitor.ReachPgTarget(id);
            }
        }
    }

    /// <param name="Gap">Why the command's effect is not simulated; null if it is.</param>
    /// <param name="Reply">The monitors' status text. It can reveal a typo, because many commands succeed without a change.</param>
    internal sealed record Outcome(string? Gap = null, string Reply = "");
}
