using System.Text.Json.Nodes;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>What a purge deletes outside the module's store: its files on each manager, and its API keys.</summary>
internal static class PurgeScripts
{
    private const string Other = "notes2";
    private const string KeyPrefix = "mgr/rest/module-keys/";
    private const string NewKeyPrefix = "mgr/rest/keys-v2/";

    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("a purge deletes the files on both managers, once", BothManagersAsync),
        ("a manager that was down during a purge deletes the files before the module loads", ReturningManagerAsync),
        ("the next manager revokes the keys and deletes the files of an interrupted purge", InterruptedAsync),
        ("a standby that learns late of a purge replaces its warm run, and then deletes the files", LateStandbyAsync),
    ];

    private static async Task BothManagersAsync(Script s)
    {
        await PrepareAsync(s);
        await s.SucceedAsync(new Order.Purge(Module));
        Expect(!File.Exists(FileOf(s, s.Active.Manager)), "no file on the active manager");
        await ExpectPurgedAsync(s);

        WriteFiles(s);
        s.World.Operator.Enable(Module);
        s.FailOver();
        await s.WaitAsync(30);
        Expect(s.World.Managers.TrueForAll(manager => File.Exists(FileOf(s, manager))), "the files of the next module");
    }

    private static async Task ReturningManagerAsync(Script s)
    {
        await PrepareAsync(s);
        var absent = s.Active.Manager;
        s.FailOver(isFinal: true);
        await s.WaitAsync(20);
        await s.SucceedAsync(new Order.Purge(Module));
        s.World.Operator.Enable(Module);
        s.FailOver(isFinal: true);
        await s.WaitAsync(20);

        var load = s.Hold($@"mgr\.{absent.Name}: {Module} \d+ initialize");
        absent.IsFinished = false;
        s.World.Restart(absent);
        await s.ReachAsync(load);
        Expect(!File.Exists(FileOf(s, absent)), "no file when the module loads");
        load.Release();
        await ExpectPurgedAsync(s);
    }

    private static async Task InterruptedAsync(Script s)
    {
        await PrepareAsync(s);
        var deletion = s.Hold(WriteKey);
        var purge = new JsonObject { ["prefix"] = "module purge", ["module"] = Module, ["yes_i_really_mean_it"] = true };
        _ = s.Active.ExecuteAsync(purge, cancellationToken: s.Active.Ending); // No client resends it.
        await s.ReachAsync(deletion);
        s.FailOver();
        deletion.Release();
        await ExpectPurgedAsync(s);
    }

    private static async Task LateStandbyAsync(Script s)
    {
        s.Traits = Traits.None;
        await s.SaveAsync(s.Version(change: static code => code with { Standby = "warm" }));
        var standby = s.Standby;
        var old = s.World.Runners.Find(run => run.Term == standby.Term)!;
        WriteFiles(s);

        // The standby has missed the map in which the module was disabled.
        s.World.Monitors.Set($"mgr/.purges/{Module}", """{"format":1,"id":"a1"}""");
        await s.UntilAsync(() => !File.Exists(FileOf(s, standby)), "the deletion");
        Expect(!s.World.Runners.Contains(old), "the exit of the old run before the deletion");
        await s.UntilAsync(() => s.Serving is not null && s.World.Runners.Exists(run => run.Term == standby.Term), "new runs");
    }

    private static async Task PrepareAsync(Script s)
    {
        s.Traits = Traits.None;
        await s.SaveAsync(s.Version());
        await s.AddAsync();
        WriteFiles(s);
        s.World.Monitors.Set($"{KeyPrefix}own", $$"""{"module":"{{Module}}"}""");
        s.World.Monitors.Set($"{KeyPrefix}other", $$"""{"module":"{{Other}}"}""");
        s.World.Monitors.Set($"{KeyPrefix}damaged", "[");
        s.World.Monitors.Set($"{NewKeyPrefix}own", $$"""{"module":"{{Module}}"}""");
        s.World.Monitors.Set($"{NewKeyPrefix}full", """{"scope":"cluster"}""");
        s.World.Operator.Disable(Module);
    }

    private static async Task ExpectPurgedAsync(Script s)
    {
        await s.UntilAsync(() => !s.World.Managers.Exists(manager => File.Exists(FileOf(s, manager))), "the deletion of the files");
        Expect(s.World.Managers.TrueForAll(manager => File.Exists(FileOf(s, manager, Other))), "the files of another module");
        var keys = string.Join(' ', ((string[])[KeyPrefix, NewKeyPrefix]).SelectMany(prefix => s.World.Monitors.Store.Below(prefix))
            .Select(static key => key.Key));
        Expect(keys == "damaged other full", "only the API keys of other modules", keys);
    }

    private static string FileOf(Script s, Manager manager, string module = Module) =>
        Path.Combine(s.World.Scratch, manager.Name, "data", module, "cache", "file");

    private static void WriteFiles(Script s)
    {
        foreach (var path in s.World.Managers.SelectMany(manager => (string[])[FileOf(s, manager), FileOf(s, manager, Other)]))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "");
        }
    }
}
