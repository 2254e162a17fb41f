using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The <c>osd crush weight-set</c> commands. The "compat" set applies to all pools, and the balancer's <c>crush-compat</c> mode
/// uses it.
/// </summary>
internal sealed class WeightSetCommands(OsdMapWriter writer)
{
    private const string CommandPrefix = "osd crush weight-set";

    private PendingOsdMap Pending => writer.Pending;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new WeightSetCommands(writer);
        return new CommandHandlers()
            .Write($"{CommandPrefix} create", handlers.CreateForPool)
            .Write($"{CommandPrefix} create-compat", _ => handlers.Create(CrushMap.CompatChooseArgs, 1, "compat weight-set"))
            .Write($"{CommandPrefix} rm", call => handlers.Remove(handlers.PoolOf(call).Id))
            .Write($"{CommandPrefix} rm-compat", _ => handlers.Remove(CrushMap.CompatChooseArgs))
            .Write($"{CommandPrefix} reweight", call => handlers.Reweight(call, handlers.PoolOf(call).Id))
            .Write($"{CommandPrefix} reweight-compat", call => handlers.Reweight(call, CrushMap.CompatChooseArgs))
            .Commands;
    }

    private static uint Weight(string text) => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var weight)
        ? CrushEditor.ToWeight(weight)
        : throw new CommandException(Errno.Invalid, $"'{text}' is not a valid weight");

    private (long Id, PgPool Pool) PoolOf(CommandCall call) => Pending.Pool(call.Arguments.String("pool"));

    private CommandOutcome CreateForPool(CommandCall call)
    {
        Refuse.If(
            Pending.RequireMinCompatClient < Release.Luminous,
            Errno.PermissionDenied,
            "older clients do not support per-pool weight-sets: first run 'ceph osd set-require-min-compat-client luminous'");
        var (id, pool) = PoolOf(call);
        return Create(
            id, call.Arguments.String("mode") == "flat" ? 1 : pool.Size, $"weight-set for pool '{call.Arguments.String("pool")}'");
    }

    private CommandOutcome Create(long set, int positions, string name)
    {
        Refuse.If(
            Pending.Crush.Buckets.Any(static bucket => bucket is { Algorithm: not CrushAlgorithm.Straw2 }),
            Errno.PermissionDenied,
            "crush map contains one or more bucket(s) that are not straw2");
        return Pending.Crush.ChooseArgs.ContainsKey(set)
            ? CommandOutcome.AfterCommit($"{name} already created")
            : Change(WeightSets.Create(Pending.Crush, set, positions));
    }

    private CommandOutcome Remove(long set) => Change(WeightSets.Without(Pending.Crush, set));

    private CommandOutcome Reweight(CommandCall call, long set)
    {
        var (map, name) = (Pending.Crush, call.Arguments.String("item"));
        Refuse.If(!map.ChooseArgs.ContainsKey(set), Errno.NotFound, $"the weight-set does not exist; see 'ceph {CommandPrefix} ls'");
        var item = map.FindItem(name) ?? throw new CommandException(Errno.NotFound, $"item '{name}' does not exist");
        Refuse.If(item < 0, Errno.Invalid, $"'{name}' is a bucket; its weight is the sum of its items. Reweight its devices");
        var (weights, positions) = (call.Arguments.Strings("weight"), WeightSets.Positions(map, set));
        Refuse.If(weights.Length != positions, Errno.Invalid, $"must specify exact {positions} weight values");
        return Change(WeightSets.Reweight(map, set, item, [.. weights.Select(Weight)]));
    }

    private CommandOutcome Change(CrushMap map)
    {
        Pending.NewCrush = map;
        return CommandOutcome.AfterCommit("");
    }
}
