using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Placement.Rules;

/// <summary>What a CRUSH rule needs for one pool size. Unlike <see cref="CompiledRule"/>, it includes rules that allow no upmaps.</summary>
internal sealed class RuleAnalysis
{
    private readonly CrushMap _crush;
    private readonly List<RuleChoice[]> _takes = [];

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
    public int Chosen => _takes.Sum(static take => take[0].Shards);

    public IEnumerable<RuleChoice> Choices => _takes.SelectMany(static take => take);

    /// <summary>Null if the rule has enough buckets and OSDs, whichever CRUSH picks.</summary>
    public Shortage? FindShortage(Func<int, bool> isUsable) =>
        _takes.Select(take => Check(take, take[0].Root, take[0].Shards, isUsable)).FirstOrDefault(static found => found is not null);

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

    private void AddTake(int root, CrushStep[] steps, int size)
    {
        var shards = Product(steps, size - Chosen);
        if (steps.Length > 0 && shards > 0)
        {
            _takes.Add([.. steps.Select((step, depth) => new RuleChoice(
                root, step.Second, shards, Product(steps[(depth + 1)..], shards), step.Operation == CrushOperation.ChooseMsr))]);
        }

        int Product(CrushStep[] choices, int max) => choices
            .Select(choice => Math.Clamp(choice.First > 0 ? choice.First : size + choice.First, 0, size))
            .Aggregate(1, (product, count) => Math.Min(max, product * count));
    }

    private Shortage? Check(RuleChoice[] choices, int bucket, int shards, Func<int, bool> isUsable)
    {
        if (choices is not [var choice, .. var later])
        {
            return null;
        }

        var items = ItemsOfType(bucket, choice.Type).Distinct().ToList();
        var usable = items.FindAll(item => OsdsBelow(item).Any(isUsable) && (!choice.Backtracks || Inner(item) is null));
        if (usable.Count < choice.CountNeeded(shards))
        {
            return new Shortage(choice, bucket, choice.CountNeeded(shards), usable, [.. items.Except(usable)]);
        }

        // CRUSH picks a bucket by its weight, and keeps it even if the next step finds too few OSDs in it.
        var picked = items.Where(item => !choice.Backtracks && _crush.BucketOf(item)?.Weight > 0);
        return picked.Select(Inner).FirstOrDefault(static inner => inner is not null);

        Shortage? Inner(int item) => Check(later, item, choice.MaxShards, isUsable);
    }
}
