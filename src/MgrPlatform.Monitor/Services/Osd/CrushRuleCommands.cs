using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that change CRUSH rules, CRUSH tunables and erasure code profiles.</summary>
internal sealed class CrushRuleCommands(OsdMapWriter writer)
{
    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new CrushRuleCommands(writer);
        return new CommandHandlers()
            .Write("osd crush tunables", handlers.SetTunables)
            .Write("osd crush set-tunable", handlers.SetStrawVersion)
            .Write("osd crush set-all-straw-buckets-to-straw2", _ => handlers.UseStraw2())
            .Write("osd crush rule create-simple", call => handlers.Create(call, call.Arguments.Find("mode") == "indep"))
            .Write("osd crush rule create-replicated", call => handlers.Create(call, false))
            .Write("osd crush rule create-erasure", handlers.CreateErasure)
            .Write("osd crush rule rm", handlers.Remove)
            .Write("osd crush rule rename", handlers.Rename)
            .Write("osd erasure-code-profile set", handlers.SetProfile)
            .Write("osd erasure-code-profile rm", handlers.RemoveProfile)
            .Commands;
    }

    private PendingOsdMap Pending => writer.Pending;

    private CommandOutcome SetTunables(CommandCall call)
    {
        var profile = call.Arguments.String("profile");
        var tunables = CrushTunables.OfProfile(profile) ?? throw new CommandException(Errno.Invalid, $"unrecognized profile '{profile}'");
        return Retune(Pending.Crush with { Tunables = tunables }, $"adjusted tunables profile to {profile}");
    }

    private CommandOutcome SetStrawVersion(CommandCall call)
    {
        var value = call.Arguments.Integer("value");
        Refuse.If(value is not (0 or 1), Errno.Invalid, $"value must be 0 or 1; got {value}");
        var tunables = Pending.Crush.Tunables with { StrawCalcVersion = (byte)value };
        return Retune(Pending.Crush with { Tunables = tunables }, $"adjusted tunable straw_calc_version to {value}");
    }

    private CommandOutcome UseStraw2()
    {
        var buckets = Pending.Crush.Buckets.Select(static bucket =>
            bucket?.Algorithm == CrushAlgorithm.Straw ? new EditedBucket(bucket).AsStraw2() : bucket);
        return Retune(Pending.Crush with { Buckets = [.. buckets] }, "");
    }

    private CommandOutcome Retune(CrushMap map, string status)
    {
        if (CrushMapCheck.FindClientFault(Pending.Preview(), map) is { } fault)
        {
            throw new CommandException(Errno.Invalid, fault);
        }

        Pending.NewCrush = map;
        return CommandOutcome.AfterCommit(status);
    }

    private CommandOutcome Create(CommandCall call, bool independent)
    {
        var name = call.Arguments.String("name");
        var editor = new CrushEditor(Pending.Crush);
        if (editor.Rules.FindRule(name) is not null)
        {
            return Exists(name);
        }

        var className = call.Arguments.Find("class") is { Length: > 0 } given ? given : null;
        ErasureRule.RequireClass(Pending.Crush, className);
        editor.Rules.AddSimpleRule(
            name,
            call.Arguments.String("root"),
            call.Arguments.String("type"),
            className,
            independent,
            PoolType.Replicated);
        Pending.NewCrush = editor.Build();
        return CommandOutcome.AfterCommit("");
    }

    private CommandOutcome CreateErasure(CommandCall call)
    {
        var name = call.Arguments.String("name");
        var profileName = call.Arguments.Find("profile") is { Length: > 0 } given ? given : ErasureCodeProfile.Default;
        var profile = PoolCreation.FindProfile(Pending, profileName, writer.Options);
        if (Pending.Crush.FindRule(name) is not null)
        {
            return Exists(name);
        }

        var (crush, id) = ErasureRule.Add(Pending.Crush, name, profile);
        Pending.NewCrush = crush;
        if (Pending.FindProfile(profileName) is null)
        {
            Pending.OldProfiles.Remove(profileName);
            Pending.NewProfiles[profileName] = profile.Parameters;
        }

        return CommandOutcome.AfterCommit($"created rule {name} at {id}");
    }

    private CommandOutcome Exists(string name)
    {
        var status = CommandResult.FromStatus($"rule {name} already exists");
        return Pending.NewCrush is null ? CommandOutcome.Reply(status) : CommandOutcome.AfterCommit(status);
    }

    private CommandOutcome Remove(CommandCall call)
    {
        var name = call.Arguments.String("name");
        var editor = new CrushEditor(Pending.Crush);
        if (editor.Rules.FindRule(name) is not { } id)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"rule {name} does not exist"));
        }

        if (Pending.PoolNames().Keys.Any(pool => Pending.FindPool(pool)?.CrushRule == id))
        {
            throw new CommandException(Errno.Busy, $"crush ruleset {name} {id} is in use");
        }

        editor.Rules.RemoveRule(id);
        Pending.NewCrush = editor.Build();
        return CommandOutcome.AfterCommit("");
    }

    private CommandOutcome Rename(CommandCall call)
    {
        var (from, to) = (call.Arguments.String("srcname"), call.Arguments.String("dstname"));
        var editor = new CrushEditor(Pending.Crush);
        if (editor.Rules.FindRule(from) is not { } id)
        {
            return editor.Rules.FindRule(to) is not null
                ? CommandOutcome.Reply(CommandResult.FromStatus($"already renamed to '{to}'"))
                : throw new CommandException(Errno.NotFound, $"rule '{from}' does not exist");
        }

        if (editor.Rules.FindRule(to) is not null)
        {
            throw new CommandException(Errno.Exists, $"dst rule '{to}' already exists");
        }

        editor.Rules.RenameRule(id, to);
        Pending.NewCrush = editor.Build();
        return CommandOutcome.AfterCommit("");
    }

    private CommandOutcome SetProfile(CommandCall call)
    {
        var (name, isForced) = (call.Arguments.String("name"), call.Arguments.Flag("force"));

        // The flag arrives as a profile key if the client got its command table from an older monitor.
        var pairs = call.Arguments.Strings("profile").Where(static word => word != "--yes-i-really-mean-it").ToList();
        var typed = ErasureCodeProfile.Parse(pairs, writer.Options);
        if (typed.TryGetValue("crush-failure-domain", out var domain) && Pending.Crush.FindType(domain) is null)
        {
            throw new CommandException(
                Errno.Invalid, $"unknown crush type '{domain}' for crush-failure-domain; choose one of {Types(Pending.Crush)}");
        }

        var profile = ErasureCodeProfile.Read(typed);
        if (!isForced)
        {
            profile.RequireWholeBlocks();
        }

        if (Pending.FindProfile(name) is { } known)
        {
            var current = ErasureCodeProfile.WhyUnusable(known) is null ? ErasureCodeProfile.Read(known) : null;
            if ((current?.Parameters ?? known).SequenceEqual(profile.Parameters))
            {
                return Pending.NewProfiles.ContainsKey(name)
                    ? CommandOutcome.AfterCommit("")
                    : CommandOutcome.Reply(CommandResult.FromStatus(""));
            }

            RequireReplaceable(name, known, current, profile, isForced);
        }

        Pending.OldProfiles.Remove(name);
        Pending.NewProfiles[name] = profile.Parameters;
        return CommandOutcome.AfterCommit("");
    }

    // OSDs decode a pool's objects with the current profile, so a different code would make them all unreadable. Even --force
    // cannot change the code of a profile that is in use.
    private void RequireReplaceable(
        string name, OrderedDictionary<string, string> known, ErasureCodeProfile? current, ErasureCodeProfile next, bool isForced)
    {
        if (!isForced)
        {
            throw new CommandException(
                Errno.PermissionDenied,
                $"will not override erasure code profile {name} because the existing profile {Text(known)} "
                + $"is different from the proposed profile {Text(next.Parameters)}");
        }

        if (current is not null && !current.IsSameCode(next) && PoolsOf(name) is { Length: > 0 } pools)
        {
            throw new CommandException(
                Errno.Busy,
                $"{string.Join(',', pools)} pool(s) are stored with the erasure code profile '{name}' and would be unreadable with another "
                + "code; create a profile with a different name");
        }
    }

    private static string Types(CrushMap crush) => string.Join(", ", crush.TypeNames.Values);

    private static string Text(IEnumerable<KeyValuePair<string, string>> profile) =>
        "{" + string.Join(',', profile.Select(static pair => $"{pair.Key}={pair.Value}")) + "}";

    private string[] PoolsOf(string profile) =>
        [.. Pending.PoolNames().Where(pair => Pending.FindPool(pair.Key)?.ErasureCodeProfile == profile).Select(static pair => pair.Value)];

    private CommandOutcome RemoveProfile(CommandCall call)
    {
        var name = call.Arguments.String("name");
        if (Pending.FindProfile(name) is null)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"erasure-code-profile {name} does not exist"));
        }

        if (PoolsOf(name) is { Length: > 0 } users)
        {
            throw new CommandException(Errno.Busy, $"{string.Join(',', users)} pool(s) are using the erasure code profile '{name}'");
        }

        Pending.RemoveProfile(name);
        return CommandOutcome.AfterCommit("");
    }
}
