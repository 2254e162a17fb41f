using System.Globalization;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that change individual OSDs: their state, weights and flags, and their removal.</summary>
internal sealed class OsdLifecycleCommands(OsdMapWriter writer)
{
    private const int UnitWeight = 0x10000;

    private static readonly (string Name, OsdState Bit)[] GroupFlags =
        [("noup", OsdState.NoUp), ("nodown", OsdState.NoDown), ("noin", OsdState.NoIn), ("noout", OsdState.NoOut)];

    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new OsdLifecycleCommands(writer);
        var commands = new CommandHandlers()
            .Write("osd out", handlers.Out)
            .Write("osd in", handlers.In)
            .Write("osd down", handlers.Down)
            .Write("osd stop", handlers.Stop)
            .Write("osd rm", handlers.Remove)
            .Write("osd reweight", handlers.Reweight)
            .Write("osd reweightn", handlers.ReweightMany)
            .Write("osd primary-affinity", handlers.PrimaryAffinity)
            .Write("osd lost", handlers.Lost)
            .Write("osd destroy-actual", handlers.Destroy)
            .Write("osd purge-actual", handlers.Purge)
            .Write("osd purge-new", handlers.PurgeNew)
            .Write("osd set-group", call => handlers.SetGroupFlags(call, true))
            .Write("osd unset-group", call => handlers.SetGroupFlags(call, false));
        foreach (var (name, bit) in GroupFlags)
        {
            commands.Write($"osd add-{name}", call => handlers.Mark(call.Arguments.Strings("ids"), bit, true))
                .Write($"osd rm-{name}", call => handlers.Mark(call.Arguments.Strings("ids"), bit, false));
        }

        return [.. OsdCreationCommands.Of(writer), .. commands.Commands];
    }

    private PendingOsdMap Pending => writer.Pending;

    // The keys and the map must change in the same proposal.
    private bool CanChangeKeys => writer.Keys?.IsWriteable ?? true;

    private CommandOutcome Out(CommandCall call) => ForEach(call, osd => Pending.IsIn(osd), osd =>
    {
        if (!Pending.IsIn(osd))
        {
            return $"osd.{osd} is already out. ";
        }

        Pending.MarkOut(osd, automatically: false);
        var state = Pending.IsUp(osd) ? "while it was still marked up" : "after it was down";
        writer.Context.Log(LogLevel.Information, $"Client {call.Session.Name} marked osd.{osd} out, {state}");
        return $"marked out osd.{osd}. ";
    });

    private CommandOutcome In(CommandCall call) => ForEach(call, osd => !Pending.IsIn(osd), osd =>
    {
        if (Pending.IsIn(osd))
        {
            return $"osd.{osd} is already in. ";
        }

        Pending.MarkIn(osd);
        return $"marked in osd.{osd}. ";
    });

    private CommandOutcome Down(CommandCall call)
    {
        var isDead = call.Arguments.Flag("definitely_dead");
        return ForEach(call, osd => isDead || Pending.IsUp(osd), osd =>
        {
            var wasUp = Pending.IsUp(osd);
            if (isDead)
            {
                Pending.NewExtraInfo[osd] = Pending.ExtraInfoOf(osd) with { DeadEpoch = Pending.Epoch };
            }

            if (wasUp)
            {
                Pending.MarkDown(osd);
            }

            return wasUp ? $"marked down osd.{osd}. " : $"osd.{osd} is already down. ";
        });
    }

    // An OSD that is marked down may still be running and would boot again, so it also gets the stop flag.
    private CommandOutcome Stop(CommandCall call) => ForEach(call, osd => !Pending.StateOf(osd).HasFlag(OsdState.Stop), osd =>
    {
        if (Pending.StateOf(osd).HasFlag(OsdState.Stop))
        {
            return $"osd.{osd} is already stopped. ";
        }

        var wasUp = Pending.IsUp(osd);
        if (wasUp)
        {
            Pending.MarkDown(osd);
        }

        Pending.SetBits(osd, OsdState.Stop, isSet: true);
        return wasUp ? $"stop osd.{osd}. " : $"stop down osd.{osd}. ";
    });

    private CommandOutcome Remove(CommandCall call)
    {
        var ids = Named(call, Pending.Exists);
        var up = ids.FirstOrDefault(Pending.IsUp, -1);
        Refuse.If(up >= 0, Errno.Busy, $"osd.{up} is still up; must be down before removal. ");
        var text = new StringBuilder();
        foreach (var osd in ids)
        {
            if (!Pending.Exists(osd))
            {
                text.Append(CultureInfo.InvariantCulture, $"osd.{osd} does not exist. ");
                continue;
            }

            Forget(osd);
            text.Append(text.Length == 0 ? $"removed osd.{osd}" : $", osd.{osd}");
        }

        return CommandOutcome.AfterCommit(text.ToString());
    }

    private CommandOutcome ForEach(CommandCall call, Func<int, bool> isSelectedByAll, Func<int, string> change)
    {
        var osds = Named(call, isSelectedByAll);
        if (call.Arguments.Prefix is "osd down" or "osd stop" && osds.Any(Pending.Boots))
        {
            return CommandOutcome.Retry; // An incremental applies a boot last, so the boot would undo this change.
        }

        var text = new StringBuilder();
        var isChanged = false;
        foreach (var osd in osds)
        {
            isChanged |= Pending.Exists(osd) && (isSelectedByAll(osd) || Pending.Changes(osd));
            text.Append(Pending.Exists(osd) ? change(osd) : $"osd.{osd} does not exist. ");
        }

        // A no-op needs no new epoch. But if it is a no-op only because of a pending change, the reply must wait for that commit.
        return isChanged ? CommandOutcome.AfterCommit(text.ToString()) : CommandOutcome.Reply(CommandResult.FromStatus(text.ToString()));
    }

    private IReadOnlyList<int> Named(CommandCall call, Func<int, bool> isSelectedByAll)
    {
        var ids = call.Arguments.Strings("ids");
        return OsdArguments.IsAll(ids)
            ? [.. Enumerable.Range(0, Pending.MaxOsd).Where(osd => Pending.Exists(osd) && isSelectedByAll(osd))]
            : OsdArguments.Ids(ids);
    }

    private CommandOutcome Reweight(CommandCall call)
    {
        var (osd, weight) = (Existing(call), call.Arguments.Real("weight"));
        if (weight is < 0 or > 1)
        {
            throw new CommandException(Errno.Invalid, $"weight {NumberFormat.Number(weight)} must be in the range [0..1]");
        }

        var units = (uint)(weight * UnitWeight);
        Pending.SetWeight(osd, units);
        return CommandOutcome.AfterCommit($"reweighted osd.{osd} to {NumberFormat.Number(weight)} ({units:x})");
    }

    private CommandOutcome ReweightMany(CommandCall call)
    {
        var text = call.Arguments.String("weights");
        var weights = OsdWeights.Read(text) ?? throw new CommandException(Errno.Invalid, $"unable to parse 'weights' value '{text}'");
        if (weights.Keys.Where(osd => !Pending.Exists(osd)).ToList() is [var missing, ..])
        {
            throw OsdArguments.NoSuchOsd(missing);
        }

        foreach (var (osd, weight) in weights)
        {
            Pending.SetWeight(osd, weight);
        }

        return CommandOutcome.AfterCommit("");
    }

    private CommandOutcome PrimaryAffinity(CommandCall call)
    {
        var (osd, weight) = (Existing(call), call.Arguments.Real("weight"));
        if (weight is < 0 or > 1)
        {
            throw new CommandException(Errno.Invalid, $"primary-affinity must be in the range [0..1]");
        }

        var units = (uint)(weight * UnitWeight);
        Pending.NewPrimaryAffinity[osd] = units;

        return CommandOutcome.AfterCommit( // The 8 and the 2 match Ceph 16.2, which prints the stream flags for hex and dec as numbers.
            $"set osd.{osd} primary-affinity to {NumberFormat.Number(weight)} (8{units}2)");
    }

    private CommandOutcome Lost(CommandCall call)
    {
        var osd = call.Arguments.Osd();
        if (!call.Arguments.Flag("yes_i_really_mean_it"))
        {
            throw new CommandException(
                Errno.PermissionDenied,
                "are you SURE?  this might mean real, permanent data loss.  pass --yes-i-really-mean-it if you really do.");
        }

        if (!Pending.Exists(osd))
        {
            throw OsdArguments.NoSuchOsd(osd);
        }

        if (Pending.IsUp(osd))
        {
            throw new CommandException(Errno.Busy, $"osd.{osd} is not down");
        }

        Pending.NewLost[osd] = Math.Max(Pending.InfoOf(osd).DownAt, 1);
        return CommandOutcome.AfterCommit($"marked osd lost in epoch {Pending.NewLost[osd]}");
    }

    private CommandOutcome Destroy(CommandCall call)
    {
        if (!CanChangeKeys)
        {
            return CommandOutcome.Retry;
        }

        var osd = call.Arguments.Osd();
        if (!Pending.Exists(osd))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"osd.{osd} does not exist"));
        }

        RequireConfirmed(call, "Are you SURE?  Did you verify with 'ceph osd safe-to-destroy'?  This will mean real, permanent data loss, "
            + "as well as deletion of cephx and lockbox keys. Pass --yes-i-really-mean-it if you really do.");
        RequireDown(osd);
        if (!Pending.StateOf(osd).HasFlag(OsdState.Destroyed))
        {
            RemoveKeys(osd);
            Pending.SetBits(osd, OsdState.Destroyed, isSet: true);
            Pending.NewUuid[osd] = Guid.Empty;
            writer.Metadata.Remove(osd);
        }

        return CommandOutcome.AfterCommit($"destroyed osd.{osd}");
    }

    private CommandOutcome Purge(CommandCall call)
    {
        var osd = call.Arguments.Osd();
        if (!Pending.Exists(osd))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"osd.{osd} does not exist"));
        }

        RequireConfirmed(call, "Are you SURE?  Did you verify with 'ceph osd safe-to-destroy'?  This will mean real, permanent data loss, "
            + "as well as cephx and lockbox keys. Pass --yes-i-really-mean-it if you really do.");
        return PurgeNow(osd);
    }

    private CommandOutcome PurgeNew(CommandCall call)
    {
        var osd = call.Arguments.Osd();
        if (!Pending.Exists(osd))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"osd.{osd} does not exist."));
        }

        // Ceph requires the flag and a new OSD. Earlier versions of mgrp did not, which stays so for keys that may purge any OSD.
        var mayPurgeAny = call.Session.May("osd", CapPermissions.Read | CapPermissions.Write);
        if (!mayPurgeAny)
        {
            RequireConfirmed(call, $"this removes osd.{osd} and its keys permanently; pass --yes-i-really-mean-it to continue");
        }

        return Pending.StateOf(osd).HasFlag(OsdState.New) || (mayPurgeAny && Pending.StateOf(osd).HasFlag(OsdState.Destroyed))
            ? PurgeNow(osd)
            : throw new CommandException(Errno.PermissionDenied, "osd is not new");
    }

    private CommandOutcome PurgeNow(int osd)
    {
        if (!CanChangeKeys)
        {
            return CommandOutcome.Retry;
        }

        RequireDown(osd);
        var crush = new CrushEditor(Pending.Crush);
        if (crush.FindItem($"osd.{osd}") == osd)
        {
            crush.Remove(osd);
            Pending.NewCrush = crush.Build();
        }

        RemoveKeys(osd);
        Forget(osd);
        return CommandOutcome.AfterCommit($"purged osd.{osd}");
    }

    private void RemoveKeys(int osd)
    {
        writer.Keys?.Remove(osd, Pending.UuidOf(osd));
        writer.ProposeImmediately(); // The keys are proposed immediately, and the map must go with them.
    }

    private void Forget(int osd)
    {
        Pending.RemoveOsd(osd);
        writer.Metadata.Remove(osd);
    }

    private CommandOutcome SetGroupFlags(CommandCall call, bool isSet)
    {
        var bits = OsdState.None;
        foreach (var name in call.Arguments.String("flags").Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var flag = Array.Find(GroupFlags, flag => flag.Name == name);
            bits |= flag.Name is not null
                ? flag.Bit
                : throw new CommandException(Errno.Invalid, $"unrecognized flag '{name}', must be one of {{noup,nodown,noin,noout}}");
        }

        return Mark(call.Arguments.Strings("who"), bits, isSet);
    }

    private CommandOutcome Mark(string[] targets, OsdState bits, bool isSet)
    {
        targets = OsdArguments.IsAll(targets)
            ? [.. Enumerable.Range(0, Pending.MaxOsd).Where(Pending.Exists).Select(static osd => $"{osd}")]
            : targets;
        var buckets = Pending.Crush.ItemNames.Where(static item => item.Key < 0)
            .DistinctBy(static item => item.Value).ToDictionary(static item => item.Value, static item => item.Key, StringComparer.Ordinal);
        foreach (var osd in targets.Where(who => !buckets.ContainsKey(who) && Pending.Crush.FindClass(who) is null))
        {
            Refuse.If(
                !OsdArguments.TryId(osd, out var id) || !Pending.Exists(id),
                Errno.Invalid,
                $"unable to parse osd id or crush node or device class: \"{osd}\". ");
        }

        foreach (var who in targets)
        {
            SetFlagsOn(who, buckets, bits, isSet);
        }

        return CommandOutcome.AfterCommit("");
    }

    private void SetFlagsOn(string who, Dictionary<string, int> buckets, OsdState bits, bool isSet)
    {
        if (buckets.TryGetValue(who, out var bucket))
        {
            Pending.BucketFlags.Set(bucket, bits, isSet);
        }
        else if (Pending.Crush.FindClass(who) is { } classId)
        {
            Pending.ClassFlags.Set(classId, bits, isSet);
        }
        else
        {
            Pending.SetBits(OsdArguments.Id(who), bits, isSet);
        }
    }

    private int Existing(CommandCall call)
    {
        var osd = call.Arguments.Osd();
        return Pending.Exists(osd) ? osd : throw OsdArguments.NoSuchOsd(osd);
    }

    private void RequireDown(int osd)
    {
        if (Pending.IsUp(osd))
        {
            throw new CommandException(Errno.Busy, $"osd.{osd} is not `down`.");
        }
    }

    private static void RequireConfirmed(CommandCall call, string question)
    {
        if (!call.Arguments.Flag("yes_i_really_mean_it"))
        {
            throw new CommandException(Errno.PermissionDenied, question);
        }
    }
}
