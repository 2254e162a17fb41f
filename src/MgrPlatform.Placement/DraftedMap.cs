using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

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
            foreach (var (osd, weight) in draft.Weights)
            {
                RequireOsd(osd, map.Exists(osd));
                weights[osd] = (uint)(Math.Clamp(weight, 0, 1) * FullWeight);
            }

            client = client with { OsdWeights = weights };
        }

        if (draft.UpmapItems.Count > 0)
        {
            var items = new Dictionary<PgId, (int From, int To)[]>(client.PgUpmapItems);
            foreach (var (text, pairs) in draft.UpmapItems)
            {
                // A PG that was merged or deleted while the balancer planned is no error. Its upmaps are dropped.
                if (!PgId.TryParse(text, out var group) || group.Pool > client.PoolMax)
                {
                    throw NoSuch("PG", text);
                }

                items.Remove(group);
                if (pairs.Count > 0)
                {
                    items[group] = [.. pairs];
                }
            }

            client = client with { PgUpmapItems = items };
        }

        if (draft.CompatWeights.Count > 0 && client.Crush is { } crush)
        {
            client = client with { Crush = WithCompatWeights(map, crush, draft.CompatWeights) };
        }

        return map with { Client = client };
    }

    /// <summary>Removes the upmaps that the monitors would remove when they commit this map.</summary>
    /// <param name="isAffected">Selects the PGs to check.</param>
    /// <param name="dropped">Receives each PG that loses some or all of its upmaps, with the reason.</param>
    public static PgMapper DropWrongUpmaps(PgMapper mapper, Func<PgId, bool> isAffected, Dictionary<PgId, string>? dropped = null)
    {
        var client = mapper.OsdMap.Client;
        var check = new UpmapCheck(mapper);
        var wrong = client.PgUpmap.Keys.Union(client.PgUpmapItems.Keys).Where(isAffected)
            .Select(pg => (Pg: pg, Verdict: check.Judge(pg)))
            .Where(static judged => judged.Verdict != default)
            .ToList();
        if (wrong.Count == 0)
        {
            return mapper;
        }

        var whole = client.PgUpmap.ToDictionary();
        var items = client.PgUpmapItems.ToDictionary();
        foreach (var (pg, verdict) in wrong)
        {
            dropped?[pg] = verdict.Fault ?? "some of its pairs have no effect";
            if (verdict.UsefulItems is { } useful)
            {
                items[pg] = useful;
            }
            else
            {
                whole.Remove(pg);
                items.Remove(pg);
            }
        }

        return new PgMapper(mapper.OsdMap with { Client = client with { PgUpmap = whole, PgUpmapItems = items } }, mapper);
    }

    public static ModuleCallException NoSuch(string kind, string name) => new(-Errno.Invalid, $"there is no {kind} '{name}'");

    public static void RequireOsd(int osd, bool exists)
    {
        if (!exists)
        {
            throw NoSuch("OSD", $"osd.{osd}");
        }
    }

    /// <summary>The weight set that all pools use, made from the buckets' own weights if there is none yet.</summary>
    private static CrushMap WithCompatWeights(OsdMap map, CrushMap crush, IReadOnlyDictionary<int, double> weights)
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
            RequireOsd(osd, map.Exists(osd) || holders.ContainsKey(osd));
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
