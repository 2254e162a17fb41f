using MgrPlatform.Modules.Simulation.Model;

namespace MgrPlatform.Modules.Simulation;

/// <summary>Everything that exists for one seed.</summary>
internal sealed class World
{
    private Task _managers = Task.CompletedTask;

    public World(int seed, SortedDictionary<string, int> events, TextWriter? trace, bool isSidecar)
    {
        Random = new Random(seed);
        IsSidecar = isSidecar;
        History = new History(this, events, trace);
        Breakpoints = new Breakpoints(this);
        Monitors = new Monitors(this);
        Upgrades = new Upgrades(this);
        Operator = new Operator(this);
        JobOperator = new JobOperator(this);
        string[] names = IsSidecar ? ["x"] : ["x", "y"];
        Managers = [.. names.Select(name => new Manager(this, name))];
    }

    public Random Random { get; }

    public bool IsSidecar { get; }

    public VirtualTime Time { get; } = new();

    public History History { get; }

    public Breakpoints Breakpoints { get; }

    public Monitors Monitors { get; }

    public Upgrades Upgrades { get; }

    public Operator Operator { get; }

    public JobOperator JobOperator { get; }

    /// <summary>A directory for the managers' real files. <see cref="StopAsync"/> deletes it.</summary>
    public string Scratch { get; } = Directory.CreateTempSubdirectory("module-simulation-").FullName;

    public Outage Storage { get; } = new();

    public List<Manager> Managers { get; }

    /// <summary>Every version of every module, by its number.</summary>
    public Dictionary<string, Code> Versions { get; } = [];

    /// <summary>The version that each module should run. That of a package is the one in its record.</summary>
    public SortedDictionary<string, Code> Wanted { get; } = new(StringComparer.Ordinal);

    /// <summary>The models of the modules that migrate their store.</summary>
    public SortedDictionary<string, OperatorModel> Models { get; } = new(StringComparer.Ordinal);

    /// <summary>The seconds until a manager learns of a commit, unless a reply of the monitors brings it earlier.</summary>
    public double ViewLag { get; set; }

    /// <summary>The runs whose process has not exited.</summary>
    public List<SimulatedRunner> Runners { get; } = [];

    /// <summary>While this is set, any call into a run may be slow, hang or crash the run.</summary>
    public bool RunsMisbehave { get; set; }

    /// <summary>The active manager crashes after its next write of a job's record.</summary>
    public bool CrashesAfterJobWrite { get; set; }

    /// <summary>The code of the health check that modules raise. Empty makes them clear their checks, and null makes no call.</summary>
    public string? Alarm { get; set; }

    /// <summary>How often an active manager has begun to show no check of a module.</summary>
    public int AllClears { get; set; }

    public bool SchedulesFail { get; set; }

    public bool NotificationsFail { get; set; }

    /// <summary>The keys of the receipts of all transfers that have returned.</summary>
    public HashSet<string> Receipts { get; } = [];

    public int LastReceipt { get; set; }

    public int MaxCopyBytes { get; set; } = StoreContent.MaxCopyBytes;

    public void StartManagers() => _managers = Task.WhenAll(Managers.Select(static manager => manager.RunAsync()));

    public void Restart(Manager manager) => _managers = Task.WhenAll(_managers, manager.RunAsync());

    public async Task StopAsync()
    {
        foreach (var manager in Managers)
        {
            manager.IsFinished = true;
            manager.Term?.End(isFailover: false);
        }

        await Time.AdvanceUntilAsync(() => _managers.IsCompleted, seconds: 60);
        History.Require(_managers.IsCompletedSuccessfully, "a host does not stop", _managers.Exception);
        Directory.Delete(Scratch, recursive: true);
    }

    /// <summary>After a fault, a command may fail and an upgrade may be undone, although the code works.</summary>
    public void Disturb()
    {
        foreach (var model in Models.Values)
        {
            model.Disturb();
        }
    }

    public bool OneIn(int count) => Random.Next(count) == 0;

    public T AnyOf<T>(params IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    public Task DelayUpToAsync(double seconds) => Time.DelayAsync(0.001 + (Random.NextDouble() * seconds));
}
