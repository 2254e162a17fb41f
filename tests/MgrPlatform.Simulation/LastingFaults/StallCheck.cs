using MgrPlatform.Simulation.Checkers;
using MgrPlatform.Simulation.Members;
using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>
/// Checks redundancy on disks that must be tolerated: a monitor joins during their stalls, whatever happened before. From then on the
/// quorum is complete all the time, holds no election, and commits.
/// </summary>
public sealed class StallCheck
{
    // One election admits the monitor. A vote that a stall delays can cost more.
    private const int MaxElectionsToJoin = 3;

    private static readonly TimeSpan FastSync = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan FailingSync = TimeSpan.FromSeconds(11);
    private static readonly TimeSpan StallTime = TimeSpan.FromMinutes(5);

    // The network may report the reset of a restarted monitor's old connection this late, which causes an election.
    private static readonly TimeSpan LateReset = TimeSpan.FromSeconds(3);

    private readonly StallProfile _profile;
    private readonly Cluster _cluster;
    private readonly SteadyWriter _writer;
    private readonly List<StallingDisk> _disks;
    private bool _isStalling;
    private bool _isFailing;

    private StallCheck(StallProfile profile, ulong seed, SimulationOptions options)
    {
        var random = new Randomness(~seed);
        var layout = new ClusterLayout(profile.Size, PrefersConnected: random.Chance(0.3), []);
        _profile = profile;
        _disks = [.. Enumerable.Range(0, profile.Size).Select(_ => new StallingDisk(profile, random.Fork()))];

        // As in production. With only a few versions, the others would trim what a monitor needs next during each of its syncs.
        _cluster = new Cluster(seed, options with { Layout = layout, Clients = 1, SyncTime = SyncTime, KeptVersions = 500 });
        _cluster.Clients[0].IsStopped = true;
        _writer = new SteadyWriter(_cluster, random, () => [.. _cluster.Members.Where(static member => member.IsAlive)]);
    }

    private MemberProcess Victim => _cluster.Members[_profile.Victim];

    private uint Epoch => _cluster.Members.Max(static member => member.Member?.View.Epoch ?? 0);

    /// <summary>Returns the violation, or null if there is none. The seed chooses the timing.</summary>
    public static string? Run(StallProfile profile, ulong seed, SimulationOptions options)
    {
        try
        {
            new StallCheck(profile, seed, options).Run();
            return null;
        }
        catch (InvariantException broken)
        {
            return $"seed {seed}: {profile}: {broken.Message}";
        }
    }

    private void Run()
    {
        _cluster.Start();
        _writer.WriteFor(TimeSpan.FromSeconds(15));
        RunPrelude();

        _cluster.Trace("*** the stalls begin");
        _isStalling = true;
        if (_profile.Prelude != StallPrelude.None)
        {
            CheckJoin();
        }

        CheckStable();
    }

    private void RunPrelude()
    {
        if (_profile.Prelude == StallPrelude.Failures)
        {
            FailRepeatedly();
        }
        else if (_profile.Prelude != StallPrelude.None)
        {
            Victim.Crash();
            _writer.WriteFor(TimeSpan.FromSeconds(10));
            if (_profile.Prelude == StallPrelude.StoreSync)
            {
                Victim.Wipe();
            }

            Victim.Start();
        }
    }

    private void FailRepeatedly()
    {
        for (var failure = 0; failure < 5; failure++)
        {
            _isFailing = false;
            _writer.Require(_writer.WriteUntil(TimeSpan.FromSeconds(200), IsComplete), "a repaired disk does not return");
            _isFailing = true;
            _writer.WriteFor(FailingSync * 2);
        }

        _isFailing = false;
    }

    private void CheckJoin()
    {
        var before = _cluster.Checker.Elections;
        var limit = TimeSpan.FromSeconds(10) + (_profile.Longest * 20) + ReturnDelay();
        _writer.Require(_writer.WriteUntil(limit, IsComplete), $"the quorum is incomplete after {limit.TotalSeconds:0} s");
        _writer.WriteFor(LateReset);
        _writer.Require(_writer.WriteUntil(limit, IsComplete), "the quorum is incomplete again");
        var elections = _cluster.Checker.Elections - before;
        _writer.Require(elections <= MaxElectionsToJoin, $"{elections} elections for one monitor to join");
    }

    /// <summary>The longest delay is 80 s. Stalls of 3 s or more add to it, so it then runs out more slowly.</summary>
    private TimeSpan ReturnDelay()
    {
        if (_profile.Prelude != StallPrelude.Failures)
        {
            return TimeSpan.Zero;
        }

        var stall = _profile.Longest.TotalSeconds >= 3 ? _profile.Longest * _profile.Burst : TimeSpan.Zero;
        var gap = _profile.Gap * 1.5;
        return FailingSync + (TimeSpan.FromSeconds(80) * (stall > TimeSpan.Zero ? (gap + stall) / (gap - stall) : 1));
    }

    private void CheckStable()
    {
        _cluster.Trace("*** the quorum is complete");
        var epoch = Epoch;
        var end = _cluster.Events.Now + StallTime;

        // A commit can wait for a running sync and then for its own, and for each monitor in turn.
        var pauseLimit = TimeSpan.FromSeconds(2) + (_profile.Longest * (_profile.Size + 1));
        while (_cluster.Events.Now < end)
        {
            var commits = _writer.Commits(pauseLimit);
            _writer.Require(Epoch == epoch, "an election because of a tolerable disk");
            _writer.Require(IsComplete(), "a monitor with a tolerable disk has left the quorum");
            _writer.Require(commits, $"no commit for {pauseLimit.TotalSeconds} s");
        }
    }

    private bool IsComplete() => _cluster.Members.All(HasFullQuorum);

    private bool HasFullQuorum(MemberProcess member) => member.Member?.View.Quorum.Count == _profile.Size;

    private TimeSpan SyncTime(MemberProcess member)
    {
        if (_isFailing && member == Victim)
        {
            return FailingSync;
        }

        var stalls = _isStalling && (_profile.Scope != StallScope.OneDisk || member == Victim);
        var disk = _disks[_profile.Scope == StallScope.SharedStorage ? 0 : member.Index];
        return FastSync + (stalls ? disk.NextSync(_cluster.Events.Now) : TimeSpan.Zero);
    }
}
