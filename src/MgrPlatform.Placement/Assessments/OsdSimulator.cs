using MgrPlatform.Contract;
using MgrPlatform.Placement.Runbooks;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Does to the OSD map what stopping, draining and replacing OSDs on their hosts would do.</summary>
internal sealed class OsdSimulator(ScriptSimulator simulator, Baseline baseline)
{
    private const string Sure = "--yes-i-really-mean-it";
    private const double WeightOfOne = 0x10000;
    private const double Tebibyte = 1L << 40;

    // By OSD, the command that removes it when it is empty.
    private readonly Dictionary<int, string> _draining = [];
    private readonly HashSet<int> _unableToStart = [];

    public IReadOnlyCollection<int> Draining => _draining.Keys;

    private OsdMap Map => simulator.Map;

    public void Stop(IEnumerable<int> osds)
    {
        if (osds.Where(Map.IsUp).Select(static osd => $"{osd}").ToList() is [_, ..] running)
        {
            simulator.Run(["osd", "down", .. running]);
        }
    }

    public void Start(IEnumerable<int> osds) => simulator.BootOsds(osds.Except(_unableToStart).Where(osd => !IsGone(osd)));

    public void RemoveKey(int osd) => _unableToStart.Add(osd);

    public void Erase(int[] osds)
    {
        Stop(osds);
        _unableToStart.UnionWith(osds);
        Array.ForEach(osds, osd => simulator.Run(["osd", "lost", $"{osd}", Sure]));
    }

    /// <returns>Why it is not simulated; null if it is.</returns>
    public string? Remove(int[] osds, string command = "purge")
    {
        Stop(osds);
        Array.ForEach(osds, osd => _draining.Remove(osd));
        return RunForEach(osds, osd => ["osd", command, $"{osd}", Sure]);
    }

    /// <inheritdoc cref="Remove"/>
    public string? Drain(int[] osds, bool keepsId)
    {
        Array.ForEach(osds, osd => _draining[osd] = keepsId ? "destroy" : "purge");
        return RunForEach(osds, osd => keepsId ? ["osd", "out", $"{osd}"] : ["osd", "crush", "reweight", $"osd.{osd}", "0"]);
    }

    /// <summary>Removes the OSDs whose drain has finished.</summary>
    public void RemoveDrained()
    {
        if (_draining.Count > 0 && simulator.CheckDestroy([.. Draining]) is (0, _))
        {
            _draining.ToList().ForEach(osd => Remove([osd.Key], osd.Value));
        }
    }

    /// <summary>The size of a new disk is unknown, so it is assumed to be like the one that it replaces.</summary>
    /// <param name="candidates">The OSDs of the first map that it may replace.</param>
    /// <param name="reusesId">Whether the tool takes the ID of a destroyed OSD.</param>
    /// <returns>The new OSD and the old one.</returns>
    public (int New, int Old) Replace(int[] candidates, bool reusesId)
    {
        var tree = CrushIndex.Of(baseline.Map.Client.Crush);
        var removed = Array.FindAll(candidates, IsGone);
        if (removed is not [var old, ..] || tree.WeightOf(old) == 0 || removed.DistinctBy(osd => tree.ParentOf(osd)?.Id).Count() > 1)
        {
            throw new NotSimulatedException("the size and place of the new OSD are unknown; 'preview add-hosts' simulates new capacity");
        }

        var weight = tree.WeightOf(old) / WeightOfOne;
        var account = baseline.Usage.Find(old);
        var location = tree.AncestorsOf(old).Take(1).ToDictionary(bucket => tree.TypeOf(bucket.Id), bucket => tree.NameOf(bucket.Id));
        var disk = new NewOsd(account?.Size ?? (long)(weight * Tebibyte), account?.Fixed ?? 0, weight, tree.ClassOf(old), location);
        var id = old;
        if (reusesId && Map.Exists(old))
        {
            baseline.Usage.AddOsd(old, disk.Size, disk.Fixed);
            simulator.BootOsds([old]);
        }
        else
        {
            id = simulator.AddOsds([disk])[0];
        }

        _unableToStart.Remove(id);
        return (id, old);
    }

    private bool IsGone(int osd) => !Map.Exists(osd) || Map.StateOf(osd).HasFlag(OsdState.Destroyed);

    private string? RunForEach(int[] osds, Func<int, string[]> command) =>
        Array.Find(Array.ConvertAll(osds, osd => simulator.Run(command(osd)).Gap), static gap => gap is not null);
}
