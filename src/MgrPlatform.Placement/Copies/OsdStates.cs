using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Copies;

/// <summary>Which OSDs run and which still have their data, in a map or in a variation of it.</summary>
internal readonly record struct OsdStates(OsdMap Map)
{
    public IReadOnlySet<int>? Stopped { get; init; }

    public IReadOnlySet<int>? Started { get; init; }

    /// <summary>The OSDs that a change destroys, removes or marks lost. A new OSD that reuses such an ID has none of the data.</summary>
    public IReadOnlySet<int>? GivenUp { get; init; }

    public static OsdStates Of(OsdMap map) => new(map);

    public bool IsUp(int osd) => (Map.IsUp(osd) || Started?.Contains(osd) == true) && Stopped?.Contains(osd) != true && !IsGivenUp(osd);

    public bool IsGivenUp(int osd) => GivenUp?.Contains(osd) == true;

    public bool HasData(int osd) => Map.Exists(osd) && !Map.StateOf(osd).HasFlag(OsdState.Destroyed) && !IsGivenUp(osd);

    public int CountUp(ReadOnlySpan<int> osds)
    {
        var count = 0;
        foreach (var osd in osds)
        {
            count += IsUp(osd) ? 1 : 0;
        }

        return count;
    }

    /// <summary>The OSDs that are down and could be started with their data.</summary>
    public int[] FindDown()
    {
        var states = this;
        return [.. Enumerable.Range(0, Map.Client.OsdStates.Count).Where(osd => states.HasData(osd) && !states.IsUp(osd))];
    }

    /// <summary>The states after a change. Both maps must be complete.</summary>
    public OsdStates Then(OsdMap next)
    {
        HashSet<int> givenUp = [.. GivenUp ?? Enumerable.Empty<int>()];
        for (var osd = 0; osd < Map.Client.OsdStates.Count; osd++)
        {
            if (HasData(osd) && (!Of(next).HasData(osd) || next.Daemons.Infos[osd].LostAt != Map.Daemons.Infos[osd].LostAt))
            {
                givenUp.Add(osd);
            }
        }

        return new OsdStates(next) { GivenUp = givenUp.Count > 0 ? givenUp : null };
    }
}
