using MgrPlatform.Modules.Simulation;

if (args is not ([_, _] or [_, _, "--trace"]) || !int.TryParse(args[0], out var first) || !int.TryParse(args[1], out var count))
{
    Console.Error.WriteLine("usage: MgrPlatform.Modules.Simulation FIRST_SEED SEEDS [--trace]");
    return 2;
}

// From here on, everything runs on the thread pool's only thread.
await Task.Yield();

var failed = 0;
var events = new SortedDictionary<string, int>(StringComparer.Ordinal);
foreach (var seed in Enumerable.Range(first, count))
{
    var world = new World(seed, events, trace: args.Length > 2 ? Console.Out : null);
    await new Scenario(world).RunAsync();
    foreach (var (rule, detail) in world.History.Violations)
    {
        Console.WriteLine($"seed {seed}: {rule}: {detail}");
    }

    failed += world.History.Violations.Count > 0 ? 1 : 0;
}

Console.WriteLine(string.Join(", ", events.Select(static pair => $"{pair.Value} {pair.Key}")));
Console.WriteLine($"{events.GetValueOrDefault(Scenario.Transition)} transitions in {count} seeds, of which {failed} failed");
return failed == 0 ? 0 : 1;
