using MgrPlatform.Modules.Simulation;
using MgrPlatform.Modules.Simulation.Scripts;

const string Usage = """
    usage: MgrPlatform.Modules.Simulation FIRST_SEED SEEDS [--data | --transfers] [--trace]
           MgrPlatform.Modules.Simulation --scripts [PART_OF_NAME] [--trace]
    """;

var trace = args.Contains("--trace") ? Console.Out : null;
var events = new SortedDictionary<string, int>(StringComparer.Ordinal);
var failed = 0;

// From here on, everything runs on the thread pool's only thread.
await Task.Yield();

switch (args.Where(static argument => argument != "--trace").ToArray())
{
    case ["--scripts", .. var filter] when filter.Length <= 1:
        var scripts = Script.All.Where(script => script.Name.Contains(filter.FirstOrDefault() ?? "", StringComparison.Ordinal)).ToList();
        foreach (var (name, run) in scripts)
        {
            await RunAsync(name, new World(seed: 1, events, trace, isSidecar: false), world => new Script(world).RunAsync(run));
        }

        Console.WriteLine($"{scripts.Count} scripts, of which {failed} failed");
        return failed == 0 && scripts.Count > 0 ? 0 : 1;
    case [var from, var number, .. var mode]
        when mode is [] or ["--data" or "--transfers"] && int.TryParse(from, out var first) && int.TryParse(number, out var count):
        foreach (var seed in Enumerable.Range(first, count))
        {
            await RunAsync(
                $"seed {seed}",
                new World(seed, events, trace, isSidecar: seed % 4 == 0),
                world => mode switch
                {
                    [] => new Scenario(world).RunAsync(),
                    ["--data"] => new DataScenario(world).RunAsync(),
                    _ => new TransferScenario(world).RunAsync(),
                });
        }

        var unit = mode is [] ? Scenario.Transition : DataScenario.Episode;
        Console.WriteLine(string.Join(", ", events.Select(static pair => $"{pair.Value} {pair.Key}")));
        Console.WriteLine($"{events.GetValueOrDefault(unit)} {unit} in {count} seeds, of which {failed} failed");
        return failed == 0 ? 0 : 1;
    default:
        Console.Error.WriteLine(Usage);
        return 2;
}

async Task RunAsync(string name, World world, Func<World, Task> scenario)
{
    world.History.Note($"=== {name}");
    await scenario(world);
    await world.StopAsync();
    foreach (var (rule, detail) in world.History.Violations)
    {
        Console.WriteLine($"{name}: {rule}: {detail.ReplaceLineEndings(" ")}");
    }

    failed += world.History.Violations.Count > 0 ? 1 : 0;
}
