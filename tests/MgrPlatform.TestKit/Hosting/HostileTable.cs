namespace MgrPlatform.TestKit.Hosting;

/// <summary>The table of what each fault of a module affects, and the modules that cause those faults.</summary>
public static class HostileTable
{
    private static Task<string>? _built;

    /// <summary>A runtime is an isolation and a language: <c>shared py</c>.</summary>
    public static IEnumerable<(string Attack, string Runtime, string Reach)> Cells()
    {
        var rows = File.ReadLines(RepositoryFolder.File("tests/assets/fault-isolation.md"))
            .SkipWhile(static line => !line.Contains("| child js |", StringComparison.Ordinal)).TakeWhile(static line => line.Length > 0)
            .Select(static line => line.Split('|', StringSplitOptions.TrimEntries)).ToList();
        return rows[2..].SelectMany(row => rows[0].Zip(row, (runtime, reach) => (row[1].Trim('`'), runtime, reach)).Take(3..^1));
    }

    /// <returns>What puts <c>evil_LANGUAGE</c> into a plugin path.</returns>
    public static async Task<Action<string>> PrepareAsync(string attack, string runtime, string? sdk = null)
    {
        var (isolation, module) = (runtime.Split(' ')[0], $"evil_{runtime.Split(' ')[1]}");
        var built = module == "evil_net" ? await (_built ??= BuiltGreeter.BuildAsync(module, "v1", sdk)) : null;
        return plugins =>
        {
            TestModules.Copy(module, plugins);
            if (built is not null)
            {
                BuiltGreeter.Install(built, module, plugins);
            }

            TestModules.Place(module, plugins, isolation, manifest =>
            {
                // Only what it attacks is to end it.
                manifest["limits"]!["command_deadline_s"] = attack is "loop" or "hog" ? 1 : 50;
                manifest["limits"]!["memory_mib"] = attack == "leak" ? 256 : 4096;
            });
        };
    }
}
