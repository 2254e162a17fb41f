using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Contract;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Placement.Safety;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Applies the commands of a script to a copy of the OSD map, with the monitors' own code.</summary>
/// <param name="input">What <c>ceph -i</c> would give to the commands.</param>
internal sealed class ScriptSimulator(Timeline timeline, ReadOnlyMemory<byte> input = default) : IDisposable
{
    public const string ForceHint = ", so the command needs --force";

    private readonly ScratchMonitor _monitor = new(timeline.Now.States.Map, timeline.Current.Settings.OfMonitors(timeline.Now.Map))
    {
        FsMap = timeline.First.Daemons.FsMap,
    };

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
            Run(["osd", "crush", "set-device-class", deviceClass.Key, .. deviceClass]);
        }

        foreach (var (id, osd) in ids.Zip(osds))
        {
            var location = osd.Location.Select(static bucket => $"{bucket.Key}={bucket.Value}");
            Run(["osd", "crush", "add", $"osd.{id}", FormattableString.Invariant($"{osd.CrushWeight:0.0########}"), .. location]);
            timeline.First.Usage.AddOsd(id, osd.Size, osd.Fixed);
        }

        return ids;
    }

    /// <param name="command">The map that the words stand for; null to bind them as Ceph's CLI does.</param>
    /// <exception cref="CommandException">Ceph would refuse the command.</exception>
    public Outcome Run(string[] words, JsonObject? command = null) => words switch
    {
        _ when command is null && words.Any(static word => word is "-i" or "--in-file") => new(Gap: "it reads a file"),
        _ when CommandEffects.IsHarmless(words) => new(),
        ["pg" or "tell", var pg, "mark_unfound_lost", "revert" or "delete"] => GiveUpUnfound(pg),
        ["config", "set", var who, var name, var value, ..] => Configure(who, name, value),
        ["config", "rm", var who, var name] => Configure(who, name, null),
        ["osd", "crush" or "purge", ..] => EditCrush(words, command),
        _ => Send(words, command),
    };

    /// <summary>Passes the map on to the timeline. Several commands can come before that, and are then judged together.</summary>
    /// <returns>Whether it has changed.</returns>
    public bool Publish(bool removesUpmaps = false)
    {
        var isNew = Map.Epoch != timeline.Now.Map.Epoch;
        if (isNew)
        {
            timeline.Advance(Map, removesUpmaps);
        }

        return isNew;
    }

    /// <summary>The simulation cannot change the file system map, so afterwards no pool counts as in use by CephFS.</summary>
    public void ReleaseFilesystemPools() => _monitor.FsMap = null;

    public void BootOsds(IEnumerable<int> osds) => _monitor.BootOsds(osds);

    /// <returns>Null without statistics.</returns>
    public (int Code, string Text)? CheckDestroy(SortedSet<int> osds) =>
        timeline.PredictReports() is { } reports && new DestroyCheck(reports, Map, osds) is var check ? (check.Code, check.Text) : null;

    /// <summary>Ceph's checks pass for an OSD that does not exist.</summary>
    public Reason? FindMissing(IEnumerable<int> osds) => osds.Where(osd => !Map.Exists(osd)).ToList() is [var first, ..]
        ? Reason.NoTarget($"osd.{first} does not exist, so a check of it proves nothing.")
        : null;

    /// <inheritdoc cref="ScratchMonitor.PredictAutoOuts"/>
    public int[] PredictAutoOuts() => _monitor.PredictAutoOuts();

    public void MarkOut(IEnumerable<int> osds) => Run(["osd", "out", .. osds.Select(static osd => $"{osd}")]);

    public void Dispose() => _monitor.Dispose();

    /// <summary>Our monitors cannot change the older kinds of bucket, but Ceph's can.</summary>
    private Outcome EditCrush(IReadOnlyList<string> words, JsonObject? command)
    {
        try
        {
            return Send(words, command);
        }
        catch (CommandException error) when (Math.Abs(error.Errno) == Errno.NotSupported)
        {
            return new(Gap: $"of a limit of the simulation: {error.Message}");
        }
    }

    private Outcome Send(IReadOnlyList<string> words, JsonObject? given)
    {
        var binding = given is null ? ArgumentBinder.Bind(Table, words) : new CommandBinding(Table.Find($"{given["prefix"]}"), given, "");
        if (binding is not { Command: { } command, Entry: { } entry })
        {
            return binding.Entry is null
                ? new(Gap: "its effect is unknown")
                : throw new CommandException(Errno.Invalid, binding.Error);
        }

        // Such a check is harmless, but its verdict would be read as its answer.
        if (entry.Prefix == "osd safe-to-destroy" || entry.Prefix.Contains(" ok-to-", StringComparison.Ordinal))
        {
            return AnswerCheck(entry.Prefix, command);
        }

        return entry.Declaration.Traits.HasFlag(CommandTraits.Write)
            ? Change(entry.Prefix, command) with { Reason = CommandEffects.FindLockout(entry.Prefix, command) }
            : new();
    }

    private Outcome AnswerCheck(string prefix, JsonObject command)
    {
        if (prefix is not ("osd ok-to-stop" or "osd safe-to-destroy") || timeline.PredictReports() is not { } statistics)
        {
            return new(Gap: "only the cluster can answer it");
        }

        var names = command["ids"]!.AsArray().Select(static id => $"{id}");
        var osds = OsdIds.ParseList(names, Map, out var error) ?? throw new CommandException(Errno.Invalid, error);
        var (code, text) = prefix == "osd ok-to-stop"
            ? new StopCheck(statistics, Map).Report([.. osds]).Reply
            : CheckDestroy(osds)!.Value;
        return new(Reply: text)
        {
            Reason = code == 0 ? FindMissing(osds) : Reason.Unsafe("check_failed", $"'{prefix}' fails: {text.TrimEnd(' ', '.')}."),
        };
    }

    private Outcome GiveUpUnfound(string name)
    {
        var first = timeline.First;
        if (!PgId.TryParse(name, out var pg) || !(pg.Seed < first.Map.Client.Pools.GetValueOrDefault(pg.Pool)?.PgCount))
        {
            throw new CommandException(Errno.NotFound, $"there is no PG {name}");
        }

        // The count of unfound objects lags, so only a clean PG is known to have none.
        return first.Usage.CopiesOf(pg.Pool, pg.Seed).IsClean && timeline.Now == timeline.Before
            ? new(Reply: "pg has no unfound objects")
            : new() { Reason = Reason.Unsafe("data_lost", $"The latest data of any unfound object in PG {name} is given up for good.") };
    }

    /// <param name="value">Null removes the option.</param>
    private Outcome Configure(string who, string name, string? value)
    {
        name = name.Replace('-', '_');
        if (!ConfigEntry.TryParseWho(who, out var section, out var mask))
        {
            throw new CommandException(Errno.Invalid, $"unrecognized config target '{who}'");
        }

        if (value is not null && OptionSchema.FindInAnyRelease(name) is { } known
            && !ConfigValue.TryParse(known, value, out _, out var error))
        {
            throw new CommandException(Errno.Invalid, $"error parsing value: {error}");
        }

        timeline.Configure(timeline.Current.Settings.With(section, mask, name, value));
        _monitor.Configure(timeline.Current.Settings.OfMonitors(Map));
        if (name == "osd_max_backfills" && value == "0")
        {
            return new(Gap: "the value 0 can stop all recovery and backfill");
        }

        return new(CommandEffects.IsModelledOption(name) ? null : "the effect of this option is unknown");
    }

    private Outcome Change(string prefix, JsonObject command)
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
            return new(CommandEffects.AreModelled(prefix, command) ? null : "its effect is unknown");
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
        if (!isForced && osd is not null && CheckDestroy([osd.Value]) is (not 0 and var code, var text) && !WasAwaited(code, osd.Value))
        {
            throw new CommandException(Errno.Busy, $"{text.TrimEnd(' ', '.')}{ForceHint}");
        }

        var id = command["id"]!.DeepClone();
        return _monitor.Run(new JsonObject { ["prefix"] = $"{prefix}-actual", ["id"] = id, ["yes_i_really_mean_it"] = true });
    }

    /// <summary>Other PGs may or may not be clean after a wait has emptied an OSD. Either way, removing that OSD does no harm.</summary>
    private bool WasAwaited(int code, int osd) => code == -Errno.TryAgain && timeline.HasWaited && timeline.WasSafeToDestroy([osd]);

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
}
