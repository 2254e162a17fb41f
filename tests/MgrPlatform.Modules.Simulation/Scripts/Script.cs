using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Simulation.Model;
using Breakpoint = MgrPlatform.Modules.Simulation.Breakpoints.Breakpoint;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>The steps of a scripted order of events for one module on two managers. All rules of the seeds apply too.</summary>
internal sealed class Script(World world)
{
    public const string Module = "notes";
    public const Traits Migrating = Traits.Package | Traits.MigratesStore;

    // Parts of the names of events. The keys are those of docs/reference/storage-formats.md.
    public const string SetPackage = "set mgr/.packages/modules/notes";
    public const string SetChange = @"set mgr/\.changes/notes/\S+";
    public const string SetStoreVersion = "set mgr/.store-versions/notes";
    public const string SetCopies = "set mgr/.store-copies/notes";
    public const string WriteKey = @"(set|rm) mgr/notes/\S+";

    private const int TimeoutSeconds = 120;

    private readonly List<Breakpoint> _breakpoints = [];
    private int _files;

    public static IEnumerable<(string Name, Func<Script, Task> Run)> All =>
    [
        .. RollbackScripts.All, .. DataScripts.All, .. RaceScripts.All, .. HostScripts.All, .. DecisionScripts.All,
        .. ReplacementScripts.All, .. LockScripts.All, .. AlarmScripts.All, .. PurgeScripts.All, .. CephModuleScripts.All,
    ];

    public World World => world;

    public Term Active => world.Monitors.Active ?? throw new ScriptException("no manager is active");

    public Manager Standby => world.Managers.First(manager => manager != Active.Manager);

    /// <summary>The keys of the module's store.</summary>
    public string Keys => world.Monitors.KeysOf(Module);

    /// <summary>The run that serves on the active manager.</summary>
    public SimulatedRunner? Serving => world.Runners.Find(static run => run.Term.IsActive && run.HasStarted);

    /// <summary>The traits of the versions that <see cref="Version"/> makes.</summary>
    public Traits Traits { get; set; } = Migrating;

    public static void Expect(bool holds, string what, object? actual = null)
    {
        if (!holds)
        {
            throw new ScriptException(actual is null ? $"expected {what}" : $"expected {what}, but found {actual}");
        }
    }

    public async Task RunAsync(Func<Script, Task> steps)
    {
        world.StartManagers();
        try
        {
            await steps(this);
        }
        catch (ScriptException error)
        {
            world.History.Require(false, "the script fails", error.Message);
        }

        _breakpoints.ForEach(static breakpoint => breakpoint.Release());
        world.Monitors.Outage.End();
    }

    /// <summary>The next version. Its option has the number of the version.</summary>
    public Code Version(int storeVersion = 1, Func<Code, Code>? change = null)
    {
        var number = world.Versions.Count + 1;
        var code = new Code(Module, Traits, number)
        {
            StoreVersion = storeVersion,
            Option = Traits.HasFlag(Traits.Package) ? $"{number}" : null,
        };
        return world.Operator.Register(change?.Invoke(code) ?? code);
    }

    public Code FailingMigration(int storeVersion) =>
        Version(storeVersion, code => code with { Migration = Migration.FailsAfterWrites });

    public Order.Import Import(int storeVersion = 1, int? migratingFrom = null) =>
        new(Module, ExportFile.Of(Module, storeVersion, number: 100 * ++_files, migratingFrom));

    /// <summary>Installs or upgrades to each version in turn, and lets it store something.</summary>
    public async Task InstallAsync(params Code[] versions)
    {
        foreach (var code in versions)
        {
            await SucceedAsync(new Order.Upgrade(code) { IsFirst = !world.Wanted.ContainsKey(Module), WatchSeconds = 1 });
            await AddAsync();
        }

        await SettleAsync();
    }

    /// <summary>Saves a plugin directory on both managers, and waits until it runs.</summary>
    public async Task SaveAsync(Code code)
    {
        world.Operator.Publish(code);
        world.Operator.Enable(Module);
        await UntilAsync(() => Serving?.Code == code, $"the start of version {code.Version}");
        await WaitAsync(10);
    }

    /// <summary>Upgrades the module while it is disabled, so that nothing is watched or migrated yet, and then enables it.</summary>
    public async Task UpgradeDisabledAsync(params Code[] versions)
    {
        world.Operator.Disable(Module);
        foreach (var code in versions)
        {
            await SucceedAsync(new Order.Upgrade(code));
        }

        world.Operator.Enable(Module);
    }

    /// <summary>Installs version 1, and returns when version 2 has migrated its data and serves.</summary>
    public async Task<(Task<CommandResult> Upgrade, Code Code)> BeginWatchedMigrationAsync(long seconds = 60)
    {
        await InstallAsync(Version());
        var second = Version(storeVersion: 2);
        var upgrade = Send(new Order.Upgrade(second) { WatchSeconds = seconds });
        await UntilAsync(() => Serving?.Code == second, "the start of version 2");
        await WaitAsync(2);
        return (upgrade, second);
    }

    /// <summary>Crashes the run that serves, and returns its successor.</summary>
    public async Task<SimulatedRunner> RestartAsync()
    {
        var crashed = Serving!;
        crashed.Crash();
        await UntilAsync(() => Serving is { } run && run != crashed, "a restart");
        return Serving!;
    }

    /// <summary>Sends a command, and fails over when it has been at an event for some time.</summary>
    public async Task FailOverAtAsync(string pattern, Order order, double seconds = 0)
    {
        var breakpoint = Hold(pattern);
        _ = Send(order);
        await ReachAsync(breakpoint);
        await WaitAsync(seconds);
        FailOver(Active.Manager.IsFinished);
        breakpoint.Release();
    }

    /// <summary>Sends a command of the manager that takes the module's name, without the model's knowledge.</summary>
    public Task<CommandResult> Command(string prefix) => Call(new JsonObject { ["prefix"] = prefix, ["module"] = Module });

    public Task<CommandResult> Send(Order order) => world.Operator.SendAsync(order);

    public Task<CommandResult> Call(string prefix = $"{Module} add") => world.Operator.CallAsync(Active, prefix);

    public Task<CommandResult> Call(JsonObject command) => world.Operator.CallAsync(Active, command);

    /// <summary>Lets the module store a new count.</summary>
    public Task AddAsync() => ReplyAsync(Call(), errno: 0);

    public Task<CommandResult> SucceedAsync(Order order) => ReplyAsync(Send(order), errno: 0);

    public Task<CommandResult> FailAsync(Order order, int errno) => ReplyAsync(Send(order), errno);

    /// <param name="errno">Null accepts any result.</param>
    public async Task<CommandResult> ReplyAsync(Task<CommandResult> command, int? errno = null)
    {
        await UntilAsync(() => command.IsCompleted, "a reply");
        var reply = await command;
        Expect(errno is null || reply.Code == -errno, $"the result {-errno}", $"{reply.Code}: {reply.OutputText} {reply.Status}");
        return reply;
    }

    /// <summary>Holds the next event whose name ends with this pattern.</summary>
    public Breakpoint Hold(string pattern, int skip = 0)
    {
        _breakpoints.Add(world.Breakpoints.Add($"{pattern}$", skip));
        return _breakpoints[^1];
    }

    public Task ReachAsync(Breakpoint breakpoint) => UntilAsync(() => breakpoint.Event is not null, $"the event '{breakpoint.Pattern}'");

    public async Task UntilAsync(Func<bool> condition, string what, double seconds = TimeoutSeconds) =>
        Expect(await world.Time.AdvanceUntilAsync(condition, seconds), what);

    public Task WaitAsync(double seconds) => world.Time.AdvanceAsync(seconds);

    /// <summary>Lets everything else go as far as it can, and then lets the event happen.</summary>
    public async Task ReleaseLaterAsync(Breakpoint breakpoint, double seconds = 5)
    {
        world.Disturb();
        await WaitAsync(seconds);
        breakpoint.Release();
    }

    /// <param name="isFinal">The manager does not return as a standby.</param>
    public void FailOver(bool isFinal = false)
    {
        Active.Manager.IsFinished = isFinal;
        world.Monitors.Fail(Active);
    }

    /// <summary>Waits until nothing changes any more, and lets the model judge the result.</summary>
    public async Task<Observation> SettleAsync(Code? expected = null, bool mayBeDown = false)
    {
        var seen = await new Inspector(world, Module).SettleAsync(mayBeDown) ?? throw new ScriptException("the module does not settle");
        Expect(expected is null || seen.Version == expected.Version, $"version {expected?.Version}", seen);
        return seen;
    }
}
