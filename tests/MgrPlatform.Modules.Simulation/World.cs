namespace MgrPlatform.Modules.Simulation;

/// <summary>Everything that exists for one seed.</summary>
internal sealed class World
{
    public World(int seed, SortedDictionary<string, int> events, TextWriter? trace)
    {
        Random = new Random(seed);
        IsSidecar = seed % 4 == 0;
        History = new History(this, events, trace);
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

    public Monitors Monitors { get; }

    public Upgrades Upgrades { get; }

    public Operator Operator { get; }

    public JobOperator JobOperator { get; }

    /// <summary>A directory for the managers' real files. The scenario deletes it.</summary>
    public string Scratch { get; } = Directory.CreateTempSubdirectory("module-simulation-").FullName;

    public Outage Storage { get; } = new();

    public List<Manager> Managers { get; }

    /// <summary>Every version of every module, by its number.</summary>
    public Dictionary<string, Code> Versions { get; } = [];

    /// <summary>The version that each module should run. That of a package is the one in its record.</summary>
    public SortedDictionary<string, Code> Wanted { get; } = new(StringComparer.Ordinal);

    /// <summary>The runs whose process has not exited.</summary>
    public List<SimulatedRunner> Runners { get; } = [];

    /// <summary>While this is set, any call into a run may be slow, hang or crash the run.</summary>
    public bool RunsMisbehave { get; set; }

    /// <summary>The active manager crashes after its next write of a job's record.</summary>
    public bool CrashesAfterJobWrite { get; set; }

    public bool OneIn(int count) => Random.Next(count) == 0;

    public T AnyOf<T>(params IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    public Task DelayUpToAsync(double seconds) => Time.DelayAsync(0.001 + (Random.NextDouble() * seconds));
}
