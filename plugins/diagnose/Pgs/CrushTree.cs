using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>One step of a rule that chooses buckets or OSDs.</summary>
/// <param name="Count">Zero or less counts from the pool's size.</param>
/// <param name="Backtracks">Whether CRUSH tries another bucket when the later steps fail in one, which only MSR rules do.</param>
internal sealed record CrushChoice(string Type, int Count, bool Backtracks);

/// <summary>The steps of a rule from a <c>take</c> to its <c>emit</c>.</summary>
/// <param name="DeviceClass">Empty if it takes all classes.</param>
internal sealed record CrushTake(int Item, string Root, string DeviceClass, List<CrushChoice> Choices);

/// <summary>A bucket that has too few usable items for a step of a rule.</summary>
/// <param name="Lacking">For each item that is not usable, the OSDs below it.</param>
internal sealed record Shortage(CrushTake Take, string Bucket, string Type, int Needed, List<string> Usable, List<List<int>> Lacking);

/// <summary>The CRUSH map, with the shadow trees of the device classes.</summary>
internal sealed class CrushTree(JsonElement crush)
{
    private readonly Dictionary<int, JsonElement> _buckets = crush.Items("buckets").ToDictionary(static bucket => (int)bucket.Number("id"));

    public List<CrushTake> TakesOf(string rule)
    {
        List<CrushTake> takes = [];
        foreach (var step in StepsOf(rule))
        {
            var operation = step.Text("op");
            if (operation == "take")
            {
                var names = step.Text("item_name").Split('~', 2);
                takes.Add(new CrushTake((int)step.Number("item"), names[0], names.ElementAtOrDefault(1) ?? "", []));
            }
            else if (operation.StartsWith("choose", StringComparison.Ordinal) && takes.Count > 0)
            {
                takes[^1].Choices.Add(new CrushChoice(step.Text("type"), (int)step.Number("num"), operation == "choosemsr"));
            }
        }

        return takes;
    }

    /// <summary>The setting that limits the rule's attempts, and its value.</summary>
    public (string Name, int Value) TriesOf(string rule) =>
        StepsOf(rule).LastOrDefault(static step => step.Text("op") is "set_choose_tries" or "set_msr_descents") is
        { ValueKind: JsonValueKind.Object } setting
            ? ($"the rule's step {setting.Text("op")}", (int)setting.Number("num"))
            : ("the tunable choose_total_tries", (int)crush.At("tunables").Number("choose_total_tries"));

    /// <summary>The number of OSDs that the rule would choose in a large cluster.</summary>
    public int CountChosen(string rule, int size) => Math.Min(size, TakesOf(rule).Sum(take => Product(take.Choices, size, size)));

    /// <summary>Null if the rule has enough buckets and OSDs, whichever CRUSH picks.</summary>
    public Shortage? FindShortage(string rule, int size, Func<int, bool> isUsable)
    {
        var remaining = size;
        foreach (var take in TakesOf(rule).Where(static take => take.Choices.Count > 0))
        {
            var shards = Product(take.Choices, size, remaining);
            if (shards > 0 && Check(take, take.Item, 0, shards) is { } shortage)
            {
                return shortage;
            }

            remaining -= shards;
        }

        return null;

        Shortage? Check(CrushTake take, int bucket, int depth, int shards)
        {
            var choice = take.Choices[depth];
            var each = Math.Max(1, Product(take.Choices.Skip(depth + 1), size, shards));
            var needed = (shards + each - 1) / each;
            var items = ItemsOfType(bucket, choice.Type).ToList();
            var isLast = depth == take.Choices.Count - 1;
            var usable = items.FindAll(item => OsdsBelow(item).Any(isUsable) && (isLast || !choice.Backtracks || Inner(item) is null));
            if (usable.Count < needed)
            {
                var lacking = items.Except(usable).Select(item => OsdsBelow(item).ToList()).Where(static osds => osds.Count > 0);
                return new Shortage(take, Describe(bucket), choice.Type, needed, usable.ConvertAll(NameOf), [.. lacking]);
            }

            // CRUSH picks a bucket by its weight, and keeps it even if the next step finds too few OSDs in it.
            var picked = items.Where(item => !isLast && !choice.Backtracks && _buckets.GetValueOrDefault(item).Number("weight") > 0);
            return picked.Select(Inner).FirstOrDefault(static inner => inner is not null);

            Shortage? Inner(int item) => Check(take, item, depth + 1, each);
        }
    }

    public IEnumerable<int> ItemsOfType(int item, string type)
    {
        if (!_buckets.TryGetValue(item, out var bucket))
        {
            return item >= 0 && type == "osd" ? [item] : [];
        }

        return bucket.Text("type_name") == type ? [item] : ChildrenOf(bucket).SelectMany(child => ItemsOfType(child, type));
    }

    public IEnumerable<int> OsdsBelow(int item) => ItemsOfType(item, "osd");

    public string NameOf(int item) => item >= 0 ? $"osd.{item}" : _buckets.GetValueOrDefault(item).Text("name").Split('~')[0];

    /// <summary>The roots that a rule takes.</summary>
    public HashSet<string> UsedRoots() =>
        [.. crush.Items("rules").SelectMany(rule => TakesOf(rule.Text("rule_name"))).Select(static take => take.Root)];

    /// <summary>The OSDs to which the pool's weight set, or else the compat weight set, gives no weight.</summary>
    public HashSet<int> WithoutWeightInSet(long pool)
    {
        var sets = crush.At("choose_args");
        HashSet<int> osds = [];
        foreach (var entry in sets.Items(sets.At($"{pool}").ValueKind == JsonValueKind.Array ? $"{pool}" : "-1"))
        {
            var items = ChildrenOf(_buckets.GetValueOrDefault((int)entry.Number("bucket_id")));
            var weights = entry.Items("weight_set").FirstOrDefault().Items();
            osds.UnionWith(items.Zip(weights).Where(static item => item.Second.GetDouble() == 0).Select(static item => item.First));
        }

        return osds;
    }

    private static int Product(IEnumerable<CrushChoice> choices, int size, int max) => choices
        .Select(choice => Math.Clamp(choice.Count > 0 ? choice.Count : size + choice.Count, 0, size))
        .Aggregate(1, (product, count) => Math.Min(max, product * count));

    private static IEnumerable<int> ChildrenOf(JsonElement bucket) => bucket.Items("items").Select(static item => (int)item.Number("id"));

    private IEnumerable<JsonElement> StepsOf(string rule) =>
        crush.Items("rules").FirstOrDefault(entry => entry.Text("rule_name") == rule).Items("steps");

    private string Describe(int bucket) => $"{_buckets.GetValueOrDefault(bucket).Text("type_name")} {NameOf(bucket)}".Trim();
}
