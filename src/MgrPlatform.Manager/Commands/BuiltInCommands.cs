using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Commands;

/// <summary>The handlers of <see cref="CommandCatalog.Manager"/>. Their output matches ceph-mgr 16.2.</summary>
public static class BuiltInCommands
{
    private static readonly Dictionary<string, Func<CommandCall, BuiltInContext, BuiltInReply>> Handlers = new(StringComparer.Ordinal)
    {
        ["pg stat"] = PgCommands.Stat,
        ["pg getmap"] = PgCommands.GetMap,
        ["pg dump"] = PgCommands.Dump,
        ["pg dump_json"] = PgCommands.Dump,
        ["pg dump_pools_json"] = PgCommands.Dump,
        ["pg ls-by-pool"] = PgCommands.List,
        ["pg ls-by-primary"] = PgCommands.List,
        ["pg ls-by-osd"] = PgCommands.List,
        ["pg ls"] = PgCommands.List,
        ["pg dump_stuck"] = PgCommands.DumpStuck,
        ["pg debug"] = PgCommands.Debug,
        ["pg scrub"] = ScrubCommands.OfPg,
        ["pg deep-scrub"] = ScrubCommands.OfPg,
        ["pg repair"] = ScrubCommands.OfPg,
        ["pg force-recovery"] = RecoveryCommands.Force,
        ["pg force-backfill"] = RecoveryCommands.Force,
        ["pg cancel-force-recovery"] = RecoveryCommands.Force,
        ["pg cancel-force-backfill"] = RecoveryCommands.Force,
        ["osd perf"] = OsdCommands.Perf,
        ["osd df"] = OsdCommands.Use,
        ["osd blocked-by"] = OsdCommands.BlockedBy,
        ["osd pool stats"] = OsdCommands.PoolStats,
        ["osd pool scrub"] = ScrubCommands.OfPool,
        ["osd pool deep-scrub"] = ScrubCommands.OfPool,
        ["osd pool repair"] = ScrubCommands.OfPool,
        ["osd pool force-recovery"] = RecoveryCommands.Force,
        ["osd pool force-backfill"] = RecoveryCommands.Force,
        ["osd pool cancel-force-recovery"] = RecoveryCommands.Force,
        ["osd pool cancel-force-backfill"] = RecoveryCommands.Force,
        ["osd reweight-by-utilization"] = ReweightCommands.Run,
        ["osd test-reweight-by-utilization"] = ReweightCommands.Run,
        ["osd reweight-by-pg"] = ReweightCommands.Run,
        ["osd test-reweight-by-pg"] = ReweightCommands.Run,
        ["osd destroy"] = SafetyCommands.Remove,
        ["osd purge"] = SafetyCommands.Remove,
        ["osd safe-to-destroy"] = SafetyCommands.SafeToDestroy,
        ["osd ok-to-stop"] = SafetyCommands.OkToStop,
        ["osd ok-to-upgrade"] = UpgradeCheck.Reply,
        ["osd scrub"] = ScrubCommands.OfOsd,
        ["osd deep-scrub"] = ScrubCommands.OfOsd,
        ["osd repair"] = ScrubCommands.OfOsd,
        ["service dump"] = ServiceCommands.Dump,
        ["service status"] = ServiceCommands.Status,
        ["config show"] = ConfigCommands.Show,
        ["config show-with-defaults"] = ConfigCommands.Show,
        ["device ls"] = DeviceCommands.List,
        ["device info"] = DeviceCommands.One,
        ["device ls-by-daemon"] = DeviceCommands.OfDaemon,
        ["device ls-by-host"] = DeviceCommands.OnHost,
        ["device set-life-expectancy"] = DeviceCommands.SetLifeExpectancy,
        ["device rm-life-expectancy"] = DeviceCommands.RemoveLifeExpectancy,
    };

    public static bool Has(string prefix) => Handlers.ContainsKey(prefix);

    /// <summary>Handles a command; null if it is not built in. It has no side effects: the reply lists the effects to carry out.</summary>
    public static BuiltInReply? Reply(JsonObject command, BuiltInContext context)
    {
        try
        {
            var call = new CommandCall(command);
            return Handlers.GetValueOrDefault(call.Prefix)?.Invoke(call, context);
        }
        catch (CommandException refused)
        {
            return BuiltInReply.Refuse(refused.Errno, refused.Message);
        }
    }
}
