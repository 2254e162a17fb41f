using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Simulation;

/// <summary>Checks what the modules do against the promises of the life cycle. It also gets the hosts' logs.</summary>
internal sealed partial class History(World world, SortedDictionary<string, int> events, TextWriter? trace) : ILoggerFactory
{
    private readonly Dictionary<string, int> _acknowledged = [];
    private readonly HashSet<double> _dueTimes = [];

    /// <summary>The first violation of each rule.</summary>
    public SortedDictionary<string, string> Violations { get; } = new(StringComparer.Ordinal);

    /// <summary>All runs, by their ID.</summary>
    public List<SimulatedRunner> Runs { get; } = [];

    public JobHistory Jobs { get; } = new(world);

    /// <summary>The messages of the cluster log.</summary>
    public List<string> ClusterLog { get; } = [];

    /// <summary>An operator has started code on data of another version, so what it reads from that data means nothing.</summary>
    public bool HasForcedData { get; set; }

    public TimeSpan LastScheduleRun { get; private set; }

    public void Note(string text) => trace?.WriteLine($"{world.Time.Now.TotalSeconds,10:0.000} {WithoutRandomParts(text)}");

    /// <summary>The counts show that the seeds reach the cases that the rules are about.</summary>
    public void Count(string what) => events[what] = events.GetValueOrDefault(what) + 1;

    public void Require(bool holds, string rule, object? subject)
    {
        if (!holds)
        {
            Note($"VIOLATION: {rule}: {subject}");
            Violations.TryAdd(rule, $"{subject}, at {world.Time.Now.TotalSeconds:0.000} s");
        }
    }

    /// <summary>A run has started its work, or the host has passed one of its changes on. The monitors refuse a replaced term.</summary>
    public void Acted(SimulatedRunner run)
    {
        var others = world.Runners.Where(other => other != run && other.Term == run.Term && other.Code.Name == run.Code.Name);
        var rival = others.FirstOrDefault(other => other.HasStarted || (other.HasActed && other.Id > run.Id));
        Require(rival is null, run.IsLoading ? "a constructor acts while another run does" : "two runs act at once", $"{run} and {rival}");
        run.HasActed = true;
    }

    public void Started(SimulatedRunner run)
    {
        Acted(run);
        var name = run.Code.Name;
        var unfenced = run.Term.Clients.FirstOrDefault(other => other.Code.Name == name && other.HasStarted);
        Require(unfenced is null, "a run starts before its predecessor is blocklisted", run);
        if (run.Term.IsActive)
        {
            Require(!run.WasDroppedLongAgo, "a version starts that is no longer kept", run);
        }
    }

    /// <summary>Each module counts its writes, so a number that appears again shows that a write was lost.</summary>
    public void Acknowledged(SimulatedRunner run, int number)
    {
        Count("writes");
        Require(HasForcedData || number > _acknowledged.GetValueOrDefault(run.Code.Name), "an acknowledged write is lost", run);
        _acknowledged[run.Code.Name] = number;
    }

    /// <summary>The host has changed the module's keys, and so perhaps its count. The operator's model judges that change.</summary>
    public void Replaced(string module) => _acknowledged.Remove(module);

    public void RanSchedule(SimulatedRunner run, double due)
    {
        Count("runs of schedules");
        Require(_dueTimes.Add(due), "a schedule runs twice for one due time", run);
        LastScheduleRun = world.Time.Now;
    }

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }

    /// <summary>A port, the ID of a change, or a temporary directory. Each would keep a trace from repeating.</summary>
    [GeneratedRegex(@"(?<=127\.0\.0\.1:)[0-9]+|(?<=[0-9]-)[0-9a-f]{8}\b|(?<=/packages/)\w{8}\.\w{3}")]
    private static partial Regex RandomPart();

    private string WithoutRandomParts(string text) =>
        RandomPart().Replace(text, "RANDOM").Replace(world.Scratch, "SCRATCH", StringComparison.Ordinal);

    private sealed class Logger(History history, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            history.Note($"    {category}: {formatter(state, exception)}");
            history.Require(exception is null, "the host has an internal error", exception);
        }
    }
}
