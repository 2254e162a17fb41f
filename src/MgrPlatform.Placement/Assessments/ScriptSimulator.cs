using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Placement.Safety;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Applies the commands of a script to a copy of the OSD map, with the monitors' own code.</summary>
internal sealed class ScriptSimulator(OsdMap map, Baseline baseline) : IDisposable
{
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

    /// <inheritdoc cref="ScratchMonitor.PredictAutoOuts"/>
    public int[] PredictAutoOuts() => _monitor.PredictAutoOuts();

    public void MarkOut(IEnumerable<int> osds) => Run(["osd", "out", .. osds.Select(static osd => $"{osd}")], default);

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

        // Such a check is harmless, but its verdict would be read as its answer.
        if (entry.Prefix == "osd safe-to-destroy" || entry.Prefix.Contains(" ok-to-", StringComparison.Ordinal))
        {
            return AnswerCheck(entry.Prefix, command);
        }

        return entry.Declaration.Traits.HasFlag(CommandTraits.Write)
            ? Change(entry.Prefix, command, input) with { Reason = CommandEffects.FindLockout(entry.Prefix, command) }
            : new();
    }

    private Outcome AnswerCheck(string prefix, JsonObject command)
    {
        if (prefix is not ("osd ok-to-stop" or "osd safe-to-destroy") || baseline.Usage.Statistics is not { } statistics)
        {
            return new(Gap: "only the cluster can answer it");
        }

        var names = command["ids"]!.AsArray().Select(static id => $"{id}");
        var osds = OsdIds.ParseList(names, Map, out var error) ?? throw new CommandException(Errno.Invalid, error);
        var (code, text) = prefix == "osd ok-to-stop" ? new StopCheck(statistics, Map).Report([.. osds]).Reply : CheckDestroy(osds);
        return new(Reply: text)
        {
            Reason = code == 0 ? null : Reason.Unsafe("check_failed", $"'{prefix}' fails: {text.TrimEnd(' ', '.')}."),
        };
    }

    private (int Code, string Text) CheckDestroy(SortedSet<int> osds)
    {
        var check = new DestroyCheck(baseline.Usage.Statistics!, Map, osds);
        return (check.Code, check.Text);
    }

    private Outcome Change(string prefix, JsonObject command, ReadOnlyMemory<byte> input)
    {
        if (prefix.Contains("stretch", StringComparison.Ordinal))
        {
            return new(Gap: "the simulation cannot change stretch mode");
        }

        if (prefix == "osd pool create" && Map.Daemons.Stretch.Enabled)
        {
            return $"{command["pool_type"]}" == "erasure"
                ? throw new CommandException(Errno.Invalid, "pools must be replicated in stretch mode")
                : new(Gap: "stretch mode chooses the pool's size and rule");
        }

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
        return new(CommandEffects.AreModelled(prefix, command) ? null : "only its effect on the present placement is known", reply);
    }

    /// <summary>The manager checks these commands, and then passes them to the monitors.</summary>
    private string Remove(string prefix, JsonObject command)
    {
        var isForced = command.ContainsKey("force") || command.ContainsKey("yes_i_really_mean_it");
        var osd = OsdIds.Parse($"{command["id"]}", out _);
        if (!isForced && osd is not null && baseline.Usage.Statistics is not null && CheckDestroy([osd.Value]) is (not 0, var text))
        {
            throw new CommandException(Errno.Busy, $"{text.TrimEnd(' ', '.')}, so the command needs --force");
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
    internal sealed record Outcome(string? Gap = null, string Reply = "")
    {
        /// <summary>An objection to the command itself, which the map does not show.</summary>
        public Reason? Reason { get; init; }
    }
}
