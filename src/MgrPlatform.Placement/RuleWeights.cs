using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Placement;

public static class RuleWeights
{
    private const float UnitWeight = 0x10000;

    /// <summary>Each OSD's share of the data that the rule places; null when there is no such rule.</summary>
    public static IReadOnlyDictionary<int, float>? Of(CrushMap crush, int number)
    {
        if (number < 0 || number >= crush.Rules.Count || crush.Rules[number] is not { } rule)
        {
            return null;
        }

        var weights = new SortedDictionary<int, float>();
        foreach (var step in rule.Steps.Where(static step => step.Operation == CrushOperation.Take))
        {
            var taken = new SortedDictionary<int, float>();
            var sum = step.First >= 0 ? TakeDevice(step.First, taken) : TakeBucket(crush, step.First, taken);
            if (sum > 0)
            {
                foreach (var (osd, weight) in taken)
                {
                    weights[osd] = weights.GetValueOrDefault(osd) + (weight / sum);
                }
            }
        }

        return weights;
    }

    private static float TakeDevice(int osd, SortedDictionary<int, float> taken) => taken[osd] = 1;

    private static float TakeBucket(CrushMap crush, int root, SortedDictionary<int, float> taken)
    {
        float sum = 0;
        var seen = new HashSet<int>(); // A received CRUSH map may contain a cycle.
        var queue = new Queue<int>([root]);
        while (queue.TryDequeue(out var id))
        {
            var slot = -1 - id;
            if (slot >= crush.Buckets.Count || crush.Buckets[slot] is not { } bucket || !seen.Add(id))
            {
                continue;
            }

            for (var i = 0; i < bucket.Items.Count; i++)
            {
                if (bucket.Items[i] < 0)
                {
                    queue.Enqueue(bucket.Items[i]);
                    continue;
                }

                var weight = bucket.ItemWeight(i) / UnitWeight;
                taken[bucket.Items[i]] = weight;
                sum += weight;
            }
        }

        return sum;
    }
}
