using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Crush;

public sealed partial record CrushMap
{
    public bool HasMsrRules => Rules.Any(static rule => rule is { IsMsr: true });

    internal bool HasStraw2 => Buckets.Any(static bucket => bucket?.Algorithm == CrushAlgorithm.Straw2);

    /// <summary>The oldest release whose clients can use this map.</summary>
    public Release MinimumClient()
    {
        if (HasMsrRules)
        {
            return ReleaseTraits.MsrRules;
        }

        if (HasIncompatibleChooseArgs)
        {
            return Release.Luminous;
        }

        if (Tunables.ChooseLeafStable != 0 || HasStep(static operation => operation == CrushOperation.SetChooseLeafStable))
        {
            return Release.Jewel;
        }

        if (HasStraw2)
        {
            return (Release)8; // Hammer, which is too old to be in the Release enum.
        }

        if (Tunables.ChooseLeafVaryR != 0)
        {
            return (Release)6; // Firefly.
        }

        return Tunables.ChooseLeafDescendOnce != 0 || Tunables.NeedsBobtail ? (Release)2 : (Release)1; // Bobtail, argonaut.
    }

    /// <summary>Recomputes <see cref="MaxDevices"/> from the buckets and names, as ceph-mon does whenever it decodes a map.</summary>
    public CrushMap CountDevices()
    {
        var highest = Buckets.SelectMany(static bucket => bucket?.Items ?? []).Concat(ItemNames.Keys).DefaultIfEmpty(-1).Max();
        var count = Math.Max(highest, -1) + 1;

        // Caches are keyed by instance, so return this one if nothing changes.
        return count == MaxDevices ? this : this with { MaxDevices = count };
    }

    private bool HasStep(Func<CrushOperation, bool> wanted) =>
        Rules.Any(rule => rule is not null && rule.Steps.Any(step => wanted(step.Operation)));

    private string MinimumRelease(bool needsJewel) =>
        HasMsrRules ? "squid"
        : needsJewel ? "jewel"
        : HasStraw2 ? "hammer"
        : Tunables.ChooseLeafVaryR != 0 ? "firefly"
        : Tunables.ChooseLeafDescendOnce != 0 || Tunables.NeedsBobtail ? "bobtail"
        : "argonaut";
}
