using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>Creates the CRUSH rule for an erasure code profile.</summary>
internal static class ErasureRule
{
    /// <returns>The map with the rule, and the rule's id.</returns>
    public static (CrushMap Map, int Rule) Add(CrushMap map, string name, ErasureCodeProfile profile)
    {
        if (profile.Parameters.GetValueOrDefault("crush-osds-per-failure-domain") is not (null or "" or "0" or "1"))
        {
            throw new CommandException(
                Errno.NotSupported,
                "crush-osds-per-failure-domain needs an MSR rule, which mgrp monitors do not support: create a rule for the pool");
        }

        var (root, domain, className) = profile.Place;
        RequireClass(map, className);
        var places = profile.Code.Placement;
        var editor = new CrushEditor(map);
        var id = editor.Rules.AddSimpleRule(
            name,
            root,
            places is null ? domain : map.TypeNames.GetValueOrDefault(0, domain),
            className,
            independent: true,
            PoolType.Erasure,
            profile.Code.Chunks);
        var made = editor.Build();
        if (places is null)
        {
            return (made, id);
        }

        CrushStep[] choices = [.. places.Select(place => Choice(map, place))];
        var rule = made.Rules[id]!;
        var steps = rule.Steps.SelectMany(step => IsChoice(step) ? choices : [step]).ToArray();
        return (made with { Rules = [.. made.Rules.Select((known, at) => at == id ? rule with { Steps = steps } : known)] }, id);
    }

    /// <summary>Throws EINVAL for an unknown device class, as Ceph does, although an unknown root is ENOENT.</summary>
    public static void RequireClass(CrushMap map, string? className)
    {
        if (className is not null && !map.ClassNames.Values.Contains(className))
        {
            throw new CommandException(Errno.Invalid, $"device class {className} does not exist");
        }
    }

    private static bool IsChoice(CrushStep step) =>
        step.Operation is CrushOperation.ChooseIndependent or CrushOperation.ChooseLeafIndependent;

    private static CrushStep Choice(CrushMap map, PlacementStep place) => new(
        place.ToLeaf ? CrushOperation.ChooseLeafIndependent : CrushOperation.ChooseIndependent,
        place.Count,
        map.FindType(place.Type) ?? throw new CommandException(Errno.Invalid, $"unknown crush type {place.Type}"));
}
