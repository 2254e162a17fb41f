using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;

namespace MgrPlatform.Monitor.Services.Monmap;

/// <summary>The commands that control which monitors may become the leader.</summary>
internal static class ElectionCommands
{
    public const byte Classic = 1;
    public const byte Disallow = 2;
    public const byte Connectivity = 3;

    public static IReadOnlyList<MonitorCommand> Of(MonmapService monmap) => new CommandHandlers()
        .Write("mon set election_strategy", call => SetStrategy(monmap, call.Arguments.String("strategy")))
        .Write("mon add disallowed_leader", call => SetDisallowed(monmap, call.Arguments.String("name"), true))
        .Write("mon rm disallowed_leader", call => SetDisallowed(monmap, call.Arguments.String("name"), false))
        .Commands;

    private static CommandOutcome SetStrategy(MonmapService monmap, string name)
    {
        var strategy = name switch
        {
            "classic" => Classic,
            "disallow" => Disallow,
            "connectivity" => Connectivity,
            _ => throw new CommandException(Errno.Invalid, $"unknown election strategy '{name}'; use classic, disallow or connectivity"),
        };
        if (strategy != monmap.Pending.ElectionStrategy)
        {
            monmap.Change(monmap.Pending with { ElectionStrategy = strategy });
        }

        return CommandOutcome.AfterCommit("");
    }

    private static CommandOutcome SetDisallowed(MonmapService monmap, string name, bool isDisallowed)
    {
        var map = monmap.Pending;
        Refuse.If(
            map.ElectionStrategy == Classic, Errno.Invalid,
            "the classic strategy cannot disallow leaders; first run 'ceph mon set election_strategy disallow'");
        Refuse.If(!map.Monitors.ContainsKey(name), Errno.NotFound, $"mon.{name} does not exist");
        if (map.DisallowedLeaders.Contains(name) == isDisallowed)
        {
            return CommandOutcome.AfterCommit($"mon.{name} is already {(isDisallowed ? "disallowed" : "allowed")}");
        }

        var names = (isDisallowed ? map.DisallowedLeaders.Append(name) : map.DisallowedLeaders.Except([name])).ToList();
        Refuse.If(names.Count == map.Ranks.Count, Errno.Invalid, $"cannot disallow mon.{name}: no other monitor may be the leader");
        monmap.Change(map with { DisallowedLeaders = [.. names.Order(StringComparer.Ordinal)] });
        return CommandOutcome.AfterCommit("");
    }
}
