using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>Compares what modules see with what the monitors commit, and fails at the first violation.</summary>
internal sealed class TermHistory(int seed, TestQuorum cluster)
{
    public const string FirstCounter = "mgr/module/first";
    public const string SecondCounter = "mgr/module/second";
    public const string SharedKey = "mgr/module/shared";

    private readonly Dictionary<string, List<StoredValue>> _commits = new()
    {
        [FirstCounter] = [default],
        [SecondCounter] = [default],
        [SharedKey] = [default],
    };

    private ulong _version;
    private uint _newestTerm;
    private int _lastNumber;

    public List<string> Trace { get; } = [];

    /// <summary>The newest map that any monitor has committed.</summary>
    public MgrMap Map { get; private set; } = new();

    public int Acknowledgments { get; private set; }

    public int Refusals { get; private set; }

    public int NextNumber() => ++_lastNumber;

    public void Note(string what) => Trace.Add($"{cluster.Elapsed} {what}");

    public void Check(bool holds, string violation)
    {
        if (!holds)
        {
            var lines = Trace.Where((line, index) => index >= Trace.Count - 10 || !line.Contains("committed", StringComparison.Ordinal));
            Assert.Fail($"MGRP_SEED={seed}: {violation}\n{string.Join('\n', lines.TakeLast(30))}");
        }
    }

    /// <summary>Called after every step of every monitor.</summary>
    public void Observe(TestMonitor monitor)
    {
        var (map, keys) = (monitor.Service<MgrService>().Map, monitor.Service<KvService>());
        Map = map.Epoch > Map.Epoch ? map : Map;
        if (keys.LastCommitted <= _version)
        {
            return;
        }

        _version = keys.LastCommitted;
        foreach (var (key, values) in _commits)
        {
            var (before, value) = (values[^1], StoredValue.Parse(Encoding.UTF8.GetString(keys.Find(key) ?? [])));
            if (value != before)
            {
                Note($"committed {key} = {value}");
                Check(value.Term >= _newestTerm, $"an ended term wrote {key} = {value} after term {_newestTerm} had started");
                Check(key == SharedKey || value.Number == before.Number + 1, $"an update was lost: {key} went from {before} to {value}");
                values.Add(value);
            }
        }
    }

    public void Started(uint term)
    {
        Note($"the module of term {term} starts");
        _newestTerm = Math.Max(_newestTerm, term);
    }

    public void Acknowledged(string key, StoredValue value)
    {
        Acknowledgments++;
        Check(_commits[key].LastIndexOf(value) >= 0, $"an update was lost: {key} = {value} was acknowledged and not committed");
    }

    public void Refused(ManagerTerm term)
    {
        Refusals++;
        Check(term != ManagerTerm.Of(Map), "a write of the current term was refused");
    }

    /// <param name="newestSeen">For each key, the index of the latest commit that this cache has had.</param>
    public void CheckCache(KeySnapshot cache, Dictionary<string, int> newestSeen)
    {
        foreach (var (key, values) in _commits)
        {
            var value = StoredValue.Parse(cache.GetValueOrDefault(key));
            var index = values.LastIndexOf(value);
            Check(index >= newestSeen.GetValueOrDefault(key), $"a cache went back to {key} = {value}");
            newestSeen[key] = index;
        }
    }

    public bool IsCurrent(KeySnapshot cache) => _commits.All(key => StoredValue.Parse(cache.GetValueOrDefault(key.Key)) == key.Value[^1]);
}
