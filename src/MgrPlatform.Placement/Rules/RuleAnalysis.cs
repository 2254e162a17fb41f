using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Placement.Rules;

/// <summary>What a CRUSH rule needs for one pool size. Unlike <see cref="CompiledRule"/>, it includes rules that allow no upmaps.</summary>
internal sealed class RuleAnalysis
{
    private readonly CrushMap _crush;

    // A "take" step names the bucket in which the following steps choose. A rule has several if it places some shards on SSDs, say.
    private readonly List<RuleChoice[]> _choicesByTake = [];

    public RuleAnalysis(CrushMap crush, CrushRule rule, int size)
    {
        _crush = crush;
        Tries = (null, (int)crush.Tunables.ChooseTotalTries);
        foreach (var (index, step) in rule.Steps.Index())
        {
            if (step.Operation == CrushOperation.Take)
            {
                var steps = rule.Steps.Skip(index + 1).TakeWhile(static next => next.Operation != CrushOperation.Take);
                AddTake(step.First, [.. steps.Where(IsChoice)], size);
            }
            else if (step.Operation is CrushOperation.SetChooseTries or CrushOperation.SetMsrDescents)
            {
                Tries = (step.Operation == CrushOperation.SetChooseTries ? "set_choose_tries" : "set_msr_descents", step.First);
            }
        }
    }

    /// <summary>The limit on the rule's attempts, and the step that sets it instead of the tunable.</summary>
    public (string? Step, int Count) Tries { get; }

    /// <summary>The number of OSDs that the rule would choose in a large cluster.</summary>
    public int Chosen => _choicesByTake.Sum(static choices => choices[0].Shards);

    public IEnumerable<RuleChoice> Choices => _choicesByTake.SelectMany(static choices => choices);

    /// <summary>Null if the rule has enough buckets and OSDs, whichever CRUSH picks.</summary>
    public Shortage? FindShortage(Func<int, bool> isUsable) => _choicesByTake
        .Select(choices => FindShortageIn(choices[0].Root, choices, choices[0].Shards, isUsable))
        .FirstOrDefault(static found => found is not null);

    public IEnumerable<int> ItemsOfType(int item, int type)
    {
        if (_crush.BucketOf(item) is not { } bucket)
        {
            return item >= 0 && type == 0 ? [item] : [];
        }

        return bucket.Type == type ? [item] : bucket.Items.SelectMany(child => ItemsOfType(child, type));
    }

    public IEnumerable<int> OsdsBelow(int item) => ItemsOfType(item, 0);

    public static bool IsChoice(CrushStep step) => step.Operation is CrushOperation.ChooseFirst or CrushOperation.ChooseIndependent
        or CrushOperation.ChooseLeafFirst or CrushOperation.ChooseLeafIndependent or CrushOperation.ChooseMsr;

    /// <summary>The number of OSDs that nested steps choose, such as 6 for "choose 2 racks, and 3 hosts in each".</summary>
    private static int CountChosen(CrushStep[] steps, int size, int limit)
    {
        var total = 1;
        foreach (var step in steps)
        {
            // A count of 0 means the pool's size, and a negative one means that many fewer.
            var count = step.First > 0 ? step.First : size + step.First;
            total = Math.Min(limit, total * Math.Clamp(count, 0, size));
        }

        return total;
    }

    private void AddTake(int root, CrushStep[] steps, int size)
    {
        var shards = CountChosen(steps, size, limit: size - Chosen);
        if (steps.Length == 0 || shards <= 0)
        {
            return;
        }

        _choicesByTake.Add([.. steps.Select((step, depth) => new RuleChoice(
            root,
            Type: step.Second,
            shards,
            MaxShards: CountChosen(steps[(depth + 1)..], size, limit: shards),
            Backtracks: step.Operation == CrushOperation.ChooseMsr))]);
    }

    /// <summary>Checks the first choice in the bucket, and the later choices in each item that the first one can pick.</summary>
    private Shortage? FindShortageIn(int bucket, RuleChoice[] choices, int shards, Func<int, bool> isUsable)
    {
        if (choices is not [var choice, .. var later])
        {
            return null;
        }

        var items = ItemsOfType(bucket, choice.Type).Distinct().ToList();
        var usable = items.FindAll(item => OsdsBelow(item).Any(isUsable));
        if (choice.Backtracks)
        {
            // CRUSH leaves an item in which the later steps fail, and tries another one.
            usable.RemoveAll(item => FindShortageIn(item, later, choice.MaxShards, isUsable) is not null);
        }

        var needed = choice.CountNeeded(shards);
        if (usable.Count < needed)
        {
            return new Shortage(choice, bucket, needed, usable, [.. items.Except(usable)]);
        }

        if (choice.Backtracks)
        {
            return null;
        }

        // CRUSH picks a bucket by its weight, and keeps it even if the next step finds too few OSDs in it.
        return items.Where(item => _crush.BucketOf(item)?.Weight > 0)
            .Select(item => FindShortageIn(item, later, choice.MaxShards, isUsable))
            .FirstOrDefault(static found => found is not null);
    }
}
