using MgrPlatform.Modules.Backend;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Placement;

/// <summary>An OSD map as a module would change it.</summary>
internal static class DraftedMap
{
    private const double FullWeight = 0x10000;

    public static OsdMap Of(OsdMap map, OsdMapDraft draft)
    {
        if (draft.Weights.Count == 0 && draft.UpmapItems.Count == 0 && draft.CompatWeights.Count == 0)
        {
            return map;
        }

        var client = map.Client;
        if (draft.Weights.Count > 0)
        {
            uint[] weights = [.. client.OsdWeights];
            foreach (var (osd, weight) in draft.Weights.Where(pair => pair.Key < weights.Length))
            {
                weights[osd] = (uint)(Math.Clamp(weight, 0, 1) * FullWeight);
            }

            client = client with { OsdWeights = weights };
        }

        if (draft.UpmapItems.Count > 0)
        {
            var items = new Dictionary<PgId, (int From, int To)[]>(client.PgUpmapItems);
            foreach (var (text, pairs) in draft.UpmapItems)
            {
                if (PgId.TryParse(text, out var group) && !(pairs.Count == 0 && items.Remove(group)))
                {
                    items[group] = [.. pairs];
                }
            }

            client = client with { PgUpmapItems = items };
        }

        if (draft.CompatWeights.Count > 0 && client.Crush is { } crush)
        {
            client = client with { Crush = WithCompatWeights(crush, draft.CompatWeights) };
        }

        return map with { Client = client };
    }

    /// <summary>The weight set that all pools use, made from the buckets' own weights if there is none yet.</summary>
    private static CrushMap WithCompatWeights(CrushMap crush, IReadOnlyDictionary<int, double> weights)
    {
        var sets = new Dictionary<int, uint[]>();
        var given = crush.ChooseArgs.TryGetValue(CrushMap.CompatChooseArgs, out var args)
            ? args.ToDictionary(static arg => -1 - (int)arg.BucketIndex)
            : [];
        var holders = new Dictionary<int, List<(CrushBucket Bucket, int Place)>>();
        foreach (var bucket in crush.Buckets.OfType<CrushBucket>())
        {
            sets[bucket.Id] = given.TryGetValue(bucket.Id, out var arg)
                && arg.WeightSets is [{ } set, ..] && set.Length == bucket.Items.Count
                ? [.. set]
                : [.. Enumerable.Range(0, bucket.Items.Count).Select(bucket.ItemWeight)];
            for (var place = 0; place < bucket.Items.Count; place++)
            {
                if (!holders.TryGetValue(bucket.Items[place], out var places))
                {
                    holders[bucket.Items[place]] = places = [];
                }

                places.Add((bucket, place));
            }
        }

        foreach (var (osd, weight) in weights)
        {
            Set(osd, (uint)(Math.Max(0, weight) * FullWeight));
        }

        return crush with
        {
            ChooseArgs = new Dictionary<long, CrushChooseArg[]>(crush.ChooseArgs)
            {
                [CrushMap.CompatChooseArgs] =
                    [
                        .. sets.OrderByDescending(static set => set.Key)
                            .Select(static set => new CrushChooseArg((uint)(-1 - set.Key), [set.Value], [])),
                    ],
            },
        };

        // A bucket's weight is the sum of its items, up to the root. Building a PgMapper has shown that the map has no cycles.
        void Set(int item, uint weight)
        {
            foreach (var (bucket, place) in holders.GetValueOrDefault(item) ?? [])
            {
                sets[bucket.Id][place] = weight;
                Set(bucket.Id, (uint)sets[bucket.Id].Sum(static each => (long)each));
            }
        }
    }
}
