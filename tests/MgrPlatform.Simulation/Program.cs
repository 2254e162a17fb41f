using System.Diagnostics;
using System.Globalization;
using MgrPlatform.Consensus;
using MgrPlatform.Simulation.Bugs;
using MgrPlatform.Simulation.LastingFaults;

namespace MgrPlatform.Simulation;

/// <summary>Runs seeds and prints what was found.</summary>
public static class Program
{
    private const string Usage = """
        --seeds N             how many (200)
        --first N             from which on (1)
        --minutes N           virtual minutes of each (5)
        --fault-interval N    virtual seconds between two faults (8)
        --bug NAME|all        plants a bug, and tells how many seeds it took to find it
        --strategies          with other election strategies than the classic one
        --slow                on slow disks and links
        --cuts                checks progress during cut links; each seed takes the next pattern (by default all)
        --unstable            checks progress during a flapping link, a restart loop or a full disk
        --bad-disks           checks progress while a minority has slow, hanging or intermittently slow disks
        --stalls              checks that the quorum stays complete on disks with tolerable stalls
        --stop                at the first seed that is broken
        --trace               tells all that happens
        """;

    public static int Main(string[] arguments)
    {
        if (arguments.Any(static word => word is "--help" or "-h"))
        {
            Console.WriteLine(Usage);
            return 0;
        }

        var seeds = Number(arguments, "--seeds", 200);
        var first = (ulong)Number(arguments, "--first", 1);
        var options = new SimulationOptions
        {
            Duration = TimeSpan.FromMinutes(Number(arguments, "--minutes", 5)),
            FaultInterval = TimeSpan.FromSeconds(Number(arguments, "--fault-interval", 8)),
            VariesStrategy = arguments.Contains("--strategies"),
            IsSlow = arguments.Contains("--slow"),
        };
        if (arguments.Contains("--trace"))
        {
            options = options with { Trace = Console.WriteLine };
        }

        if (arguments.Contains("--cuts"))
        {
            var patterns = Scenario.EnumerateCuts();
            var count = Number(arguments, "--seeds", patterns.Count);
            return CheckProgress(first, count, seed => ProgressCheck.Run(patterns[(int)(seed % (ulong)patterns.Count)], seed, options));
        }

        if (arguments.Contains("--unstable"))
        {
            return CheckProgress(first, seeds, seed => ProgressCheck.Run(Scenario.DrawUnstable(seed), seed, options));
        }

        if (arguments.Contains("--bad-disks"))
        {
            return CheckProgress(first, seeds, seed => BadDiskCheck.Run(Scenario.DrawBadDisks(seed), seed, options));
        }

        if (arguments.Contains("--stalls"))
        {
            return CheckProgress(first, seeds, seed => StallCheck.Run(StallProfile.Draw(seed), seed, options));
        }

        return Word(arguments, "--bug") switch
        {
            null => RunSeeds(first, seeds, options, arguments.Contains("--stop")),
            "all" => FindBugs(PlantedBugs.All.Select(static bug => bug.Name), first, seeds, options),
            var name => FindBugs([name], first, seeds, options),
        };
    }

    private static int RunSeeds(ulong first, int seeds, SimulationOptions options, bool stops)
    {
        var watch = Stopwatch.StartNew();
        var processor = Process.GetCurrentProcess();
        var before = processor.TotalProcessorTime;
        double time = 0;
        long events = 0, operations = 0, commits = 0, faults = 0;
        var minCount = int.MaxValue;
        HashSet<Failpoint> failpoints = [];
        SortedDictionary<string, int> kinds = new(StringComparer.Ordinal);
        List<ulong> broken = [], quiet = [];
        for (var index = 0; index < seeds; index++)
        {
            var report = Simulator.Run(first + (ulong)index, options);
            time += report.VirtualTime.TotalSeconds;
            events += report.Events;
            operations += report.Operations;
            commits += report.Commits;
            faults += report.Faults;
            minCount = Math.Min(minCount, report.Faults);
            failpoints.UnionWith(report.Failpoints);
            if (report.Faults < options.MinFaults && report.Violation is null)
            {
                quiet.Add(report.Seed);
                Console.WriteLine($"seed {report.Seed}: {report.Faults} faults, and {options.MinFaults} are asked for");
            }

            foreach (var (kind, count) in report.FaultKinds)
            {
                kinds[kind] = kinds.GetValueOrDefault(kind) + count;
            }

            if (report.Violation is { } violation)
            {
                broken.Add(report.Seed);
                Console.WriteLine($"seed {report.Seed}: {violation}");
                if (stops)
                {
                    break;
                }
            }
            else if ((index + 1) % 500 == 0)
            {
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture, $"  {index + 1} seeds, {time / watch.Elapsed.TotalSeconds:F0} virtual s a second"));
            }
        }

        processor.Refresh();
        var used = (processor.TotalProcessorTime - before).TotalSeconds;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{seeds} seeds from {first}: {broken.Count} broken, {quiet.Count} with fewer than {options.MinFaults} faults; "
            + $"{time / 3600:F1} virtual hours in {watch.Elapsed.TotalSeconds:F0} s "
            + $"({used:F0} s of processor, {time / used:F0} virtual s a core-second); "
            + $"{events} events, {operations} operations, {commits} commits; "
            + $"{(double)faults / seeds:F1} faults a seed, at least {minCount}; "
            + $"{failpoints.Count} of {Enum.GetValues<Failpoint>().Length - 1} failpoints"));
        Console.WriteLine(string.Join(", ", kinds.Select(static kind => $"{kind.Key} {kind.Value}")));
        return broken.Count + quiet.Count == 0 ? 0 : 1;
    }

    private static int CheckProgress(ulong first, int seeds, Func<ulong, string?> findViolation)
    {
        var broken = 0;
        for (var seed = first; seed < first + (ulong)seeds; seed++)
        {
            if (findViolation(seed) is { } violation)
            {
                broken++;
                Console.WriteLine(violation);
            }
        }

        Console.WriteLine($"{seeds} seeds from {first}: {broken} broken");
        return broken == 0 ? 0 : 1;
    }

    private static int FindBugs(IEnumerable<string> names, ulong first, int seeds, SimulationOptions options)
    {
        var missed = 0;
        foreach (var bug in names.Select(PlantedBugs.Find))
        {
            var found = PlantedBugs.Seek(bug, first, seeds, options);
            missed += found is null ? 1 : 0;
            Console.WriteLine(found is null
                ? $"{bug.Name}: NOT found in {seeds} seeds"
                : $"{bug.Name}: {found.Seed - first + 1} seeds; {found.Violation}");
        }

        return missed == 0 ? 0 : 1;
    }

    private static int Number(string[] arguments, string name, int otherwise) =>
        Word(arguments, name) is { } word ? int.Parse(word, CultureInfo.InvariantCulture) : otherwise;

    private static string? Word(string[] arguments, string name)
    {
        var index = Array.IndexOf(arguments, name);
        return index >= 0 && index + 1 < arguments.Length ? arguments[index + 1] : null;
    }
}
