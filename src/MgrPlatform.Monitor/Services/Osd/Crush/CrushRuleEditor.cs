using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>Edits the rules of a CRUSH map.</summary>
internal sealed class CrushRuleEditor(CrushEditor tree, CrushMap map)
{
    private const byte MinPoolSize = 1;
    private const byte MaxPoolSize = 10;
    private const byte MinErasureSize = 3;
    private const byte MaxErasureSize = 20;
    private const int ErasureLeafTries = 5;
    private const int ErasureTries = 100;

    private readonly List<CrushRule?> _rules = [.. map.Rules];
    private readonly SortedDictionary<int, string> _ruleNames = CrushEditor.Sorted(map.RuleNames);

    /// <summary>Returns a rule's ID, or null if the name is unknown.</summary>
    public int? FindRule(string name)
    {
        foreach (var (id, known) in _ruleNames)
        {
            if (known == name)
            {
                return id;
            }
        }

        return null;
    }

    /// <summary>
    /// Adds a rule that spreads a PG across the failure domains below a root. Returns its ID, which is the lowest free one.
    /// </summary>
    /// <param name="className">Restricts the rule to devices of this class; null for all devices.</param>
    /// <param name="independent">
    /// Uses <c>indep</c> instead of <c>firstn</c>, as erasure-coded pools need: each position is a shard.
    /// </param>
    /// <param name="size">The pool size, which becomes an erasure rule's <c>max_size</c>; 0 if unknown.</param>
    public int AddSimpleRule(
        string name, string root, string failureDomain, string? className, bool independent, PoolType type, int size = 0)
    {
        var rootId = tree.FindItem(root) ?? throw new CommandException(Errno.NotFound, $"root item {root} does not exist");
        var domain = tree.FindType(failureDomain) ?? throw new CommandException(Errno.Invalid, $"unknown type {failureDomain}");
        if (className is not null)
        {
            rootId = tree.Classes.ShadowForRule(rootId, root, className);
        }

        var id = _rules.FindIndex(static rule => rule is null);
        id = id < 0 ? _rules.Count : id;
        Refuse.If(id > byte.MaxValue, Errno.NoSpace, "the limit of 256 CRUSH rules is reached; remove a rule first");
        List<CrushStep> steps = [];
        if (independent)
        {
            steps.Add(new CrushStep(CrushOperation.SetChooseLeafTries, ErasureLeafTries, 0));
            steps.Add(new CrushStep(CrushOperation.SetChooseTries, ErasureTries, 0));
        }

        steps.Add(new CrushStep(CrushOperation.Take, rootId, 0));
        steps.Add(new CrushStep(Choose(independent, toLeaf: domain != 0), 0, domain));
        steps.Add(new CrushStep(CrushOperation.Emit, 0, 0));
        var rule = type == PoolType.Replicated
            ? new CrushRule((byte)id, (byte)type, MinPoolSize, MaxPoolSize, steps)
            : new CrushRule((byte)id, (byte)type, MinErasureSize, (byte)(size > 0 ? size : MaxErasureSize), steps);
        if (id == _rules.Count)
        {
            _rules.Add(rule);
        }
        else
        {
            _rules[id] = rule;
        }

        _ruleNames[id] = name;
        return id;
    }

    public void RemoveRule(int id)
    {
        _rules[id] = null;
        _ruleNames.Remove(id);
        tree.Classes.RebuildShadows();
    }

    public void RenameRule(int id, string name) => _ruleNames[id] = name;

    public CrushMap Into(CrushMap built) => built with { Rules = [.. _rules], RuleNames = _ruleNames };

    /// <summary>Whether a rule has a <c>take</c> step for this bucket.</summary>
    public bool IsTaken(int bucketId) =>
        _rules.Any(rule => rule is not null && rule.Steps.Any(step => step.Operation == CrushOperation.Take && step.First == bucketId));

    private static CrushOperation Choose(bool independent, bool toLeaf) => (independent, toLeaf) switch
    {
        (false, false) => CrushOperation.ChooseFirst,
        (false, true) => CrushOperation.ChooseLeafFirst,
        (true, false) => CrushOperation.ChooseIndependent,
        (true, true) => CrushOperation.ChooseLeafIndependent,
    };
}
