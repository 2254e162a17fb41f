using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Placement.Copies;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>Applies a change as the monitors would: each part is one epoch, after which invalid upmaps are dropped.</summary>
internal sealed class WhatIf
{
    private readonly Dictionary<long, (PgCursor Cursor, CompiledRule Rule)> _pools = [];

    /// <param name="complete">Any epoch with nothing left out, which the monitors' code needs to run commands.</param>
    public WhatIf(PgMapper before, MapChange change, OsdMap complete)
    {
        before.ComputeAll();
        After = before;
        if (change.Crush.Count > 0)
        {
            EditCrush(change.Crush, complete);
        }

        Reweight(change.Out.Distinct().ToDictionary(static osd => osd, static _ => 0.0));
        Reweight(change.Reweights);
        SetRules(change.Rules);
        Remap(change.Mapped);
        Inactive = [.. FindInactive(change.Acting)];
    }

    public PgMapper After { get; private set; }

    public Dictionary<PgId, string> DroppedUpmaps { get; } = [];

    public List<PgId> Inactive { get; }

    public Dictionary<PgId, string> Refused { get; } = [];

    /// <summary>All upmap pairs of each PG that needs a command. An empty list removes them.</summary>
    public OrderedDictionary<PgId, IReadOnlyList<(int From, int To)>> Items { get; } = [];

    private OsdMap Map => After.OsdMap;

    private void Commit(OsdMap next, Func<PgId, bool> isAffected)
    {
        if (ReferenceEquals(next, Map))
        {
            return;
        }

        var mapper = new PgMapper(next, After);
        mapper.ComputeAll();
        After = DraftedMap.DropWrongUpmaps(mapper, isAffected, DroppedUpmaps);
        After.ComputeAll();
    }

    private void EditCrush(IEnumerable<string> commands, OsdMap complete)
    {
        using var monitor = new ScratchMonitor(complete with { Client = complete.Client with { Crush = Map.Client.Crush } }, []);
        foreach (var command in commands)
        {
            try
            {
                var binding = ArgumentBinder.Bind(CommandCatalog.Monitor.Table, ["osd", "crush", .. command.Split(' ')]);
                monitor.Run(binding.Command ?? throw new Commands.CommandException(Errno.Invalid, binding.Error));
            }
            catch (Commands.CommandException error)
            {
                throw new ModuleCallException(-Math.Abs(error.Errno), $"'osd crush {command}' fails: {error.Message}");
            }
        }

        Commit(Map with { Client = Map.Client with { Crush = monitor.Map.Client.Crush } }, static _ => true);
    }

    private void Reweight(IReadOnlyDictionary<int, double> weights) =>
        Commit(DraftedMap.Of(Map, new OsdMapDraft { Weights = weights }), static _ => true);

    private void SetRules(IReadOnlyDictionary<string, string> rules)
    {
        if (rules.Count == 0)
        {
            return;
        }

        var crush = Map.Client.Crush ?? new CrushMap();
        var pools = Map.Client.Pools.ToDictionary();
        HashSet<long> changed = [];
        foreach (var (poolName, ruleName) in rules)
        {
            var id = IdOf(Map.Client.PoolNames, "pool", poolName);
            var pool = pools[id] with { CrushRule = (byte)IdOf(crush.RuleNames, "CRUSH rule", ruleName) };
            if (new CrushMapper(crush).FindRule(pool.CrushRule, pool.Type, pool.Size) < 0)
            {
                throw new ModuleCallException(-Errno.Invalid, $"CRUSH rule '{ruleName}' is not for the type and size of pool '{poolName}'");
            }

            pools[id] = pool;
            changed.Add(id);
        }

        Commit(Map with { Client = Map.Client with { Pools = pools } }, pg => changed.Contains(pg.Pool));
    }

    private static T IdOf<T>(IReadOnlyDictionary<T, string> names, string kind, string name) =>
        names.FirstOrDefault(entry => entry.Value == name) is { Value: not null } found ? found.Key : throw DraftedMap.NoSuch(kind, name);

    private (PgId Pg, PgPool Pool, int[] Osds) Resolve((string Pg, int?[] Osds) entry)
    {
        if (!PgId.TryParse(entry.Pg, out var pg) || !Map.Client.Pools.TryGetValue(pg.Pool, out var pool) || pg.Seed >= pool.PgCount)
        {
            throw DraftedMap.NoSuch("PG", entry.Pg);
        }

        foreach (var osd in entry.Osds.OfType<int>())
        {
            DraftedMap.RequireOsd(osd, Map.Exists(osd));
        }

        return (pg, pool, [.. entry.Osds.Select(static osd => osd ?? Shards.NoOsd)]);
    }

    private IEnumerable<PgId> FindInactive(IReadOnlyList<(string Pg, int?[] Osds)> acting) =>
        from pool in acting.Select(Resolve).GroupBy(static entry => entry.Pg.Pool)
        let rule = new PeeringRule(Map, Map.Client.Pools[pool.Key])
        from entry in pool
        where rule.ObstacleOf(PgCopies.ShardsOf(entry.Osds, rule)) != PgObstacle.None
        select entry.Pg;

    private void Remap(IReadOnlyList<(string Pg, int?[] Osds)> wanted)
    {
        foreach (var (pg, pool, osds) in wanted.Select(Resolve))
        {
            if (Plan(pg, pool, osds) is { } reason)
            {
                Refused[pg] = reason;
            }
        }

        // The monitors' own check has the last word. A PG that it refuses keeps its old upmaps.
        var check = new UpmapCheck(WithItems());
        foreach (var (pg, pairs) in Items.ToList())
        {
            if (pairs.Count > 0 && check.Judge(pg).Fault is { } fault)
            {
                Refused[pg] = fault;
                Items.Remove(pg);
            }
        }

        Commit(WithItems(), static _ => false);
    }

    private OsdMap WithItems() =>
        DraftedMap.Of(Map, new OsdMapDraft { UpmapItems = Items.ToDictionary(static pg => pg.Key.ToString(), static pg => pg.Value) });

    /// <summary>Adds the PG's pairs to <see cref="Items"/>, or returns why it cannot have these OSDs.</summary>
    private string? Plan(PgId pg, PgPool pool, int[] wanted)
    {
        if (!_pools.TryGetValue(pg.Pool, out var open))
        {
            _pools[pg.Pool] = open = (After.OpenPool(pg.Pool), new CompiledRule(Map, pool));
        }

        var (cursor, rule) = open;
        cursor.MoveTo(pg.Seed);
        if (wanted.Length != cursor.Upmapped.Length)
        {
            return $"it needs {cursor.Upmapped.Length} OSDs, not {wanted.Length}";
        }

        var moves = Shards.Moves(pool, cursor.Upmapped, wanted);
        if (moves.Length == 0)
        {
            return null;
        }

        if (Shards.Moves(pool, cursor.Crush, wanted).Length == 0 && !Map.Client.PgUpmap.ContainsKey(pg))
        {
            Items[pg] = [];
            return null;
        }

        wanted = pool.Type == PoolType.Replicated ? Shards.Align(wanted, cursor.Crush) : wanted;
        var mapped = Shards.Mapped(Map, pg, cursor).ToArray();
        if ((rule.Unsupported ?? rule.FindPin(pg, pool, cursor) ?? FindFault(rule, mapped, wanted, moves)) is { } fault)
        {
            return fault;
        }

        if (Shards.Pairs(cursor.Crush, wanted) is not { } pairs)
        {
            return "its shards would swap OSDs in a cycle, which upmap pairs cannot express";
        }

        Items[pg] = pairs;
        return null;
    }

    private static string? FindFault(CompiledRule rule, int[] mapped, int[] wanted, (int Source, int Target)[] moves)
    {
        if (wanted.CountBy(static osd => osd).Any(static osd => osd.Key != Shards.NoOsd && osd.Value > 1))
        {
            return "an OSD would hold two shards";
        }

        if (moves.Any(static move => move.Source == Shards.NoOsd || move.Target == Shards.NoOsd))
        {
            return "an upmap pair cannot add or remove a shard";
        }

        // A replica that stays may still have been aligned to a position of another take.
        return Enumerable.Range(0, wanted.Length)
            .Where(position => wanted[position] != mapped[position])
            .Select(position => moves.Any(move => move.Target == wanted[position])
                ? rule.FindFault(mapped, wanted, position)
                : rule.FindReachFault(position, wanted[position]))
            .FirstOrDefault(static fault => fault is not null);
    }
}
