using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Modules.Simulation;

/// <summary>Checks the modules while a round's obstacles remain, and again a minute after they are gone.</summary>
internal sealed class Recovery(World world)
{
    /// <summary>It does not need the storage.</summary>
    public const string IndependentModule = "plain";

    /// <summary>Long enough for the host to kill a hanging run, restart the module, and yield to a standby.</summary>
    private const int SettleSeconds = 200;

    private static readonly TimeSpan RecoveryTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(15);

    private History History => world.History;

    public async Task CheckAsync()
    {
        FixDefects();
        await world.Time.AdvanceAsync(world.OneIn(100) ? 3 * 3600 : world.AnyOf(SettleSeconds, SettleSeconds, 2 * SettleSeconds));
        if (world.Monitors.Active is { } active && !world.Monitors.Outage.IsDown && IsSettled(active))
        {
            CheckHealth(active);
            CheckYield(active);
            await CheckIndependenceAsync(active);
        }

        var obstacles = RemoveObstacles();
        await WaitForRecoveryAsync();
        History.Require(world.Monitors.Active is not null, "no manager is active", obstacles);
        if (world.Monitors.Active is { } term)
        {
            await CheckModulesAsync(term, obstacles);
        }

        world.Operator.RequireReplies();
    }

    /// <summary>The storage blocks while health shows nothing. To the host, that is a constructor that hangs by its own fault.</summary>
    public async Task CheckUnexplainedHangAsync(string module)
    {
        if (world.Monitors.Active is not { } term || StatusOf(term, module)?.State != ModuleState.Running)
        {
            return;
        }

        world.Storage.Begin();
        world.Runners.FindAll(runner => runner.Code.Name == module).ForEach(static runner => runner.Crash());
        await world.Time.AdvanceAsync(400 + world.Random.Next(60));
        if (!HasGivenUp(term, module))
        {
            var errors = term.Checks.GetValueOrDefault("MGR_MODULE_ERROR")?.Detail ?? [];
            var isNamed = errors.Any(line => line.Contains($"'{module}'", StringComparison.Ordinal));
            History.Require(isNamed && StatusOf(term, module)?.State == ModuleState.Failed, "a load that always hangs is no error", module);
            History.Count("unexplained hangs");
        }

        world.Storage.End();
        await WaitForRecoveryAsync();
        await CheckModulesAsync(term, "an unexplained hang");
    }

    /// <summary>Only this module notices that the active manager's disk is bad. In a round, another one usually notices first.</summary>
    public async Task CheckBadDiskAsync(string module)
    {
        if (world.Monitors.Active is not { } term || FindStarted(module) is not { } run)
        {
            return;
        }

        term.Manager.Disk.WriteError = Disk.ReadOnly;
        run.Crash();
        History.Count("bad disks that only one module notices");
        await CheckAsync();
    }

    /// <summary>A write from <c>serve</c> waits for the monitors, so no other run of the module can start until they return.</summary>
    public async Task CheckPendingWriteAsync(string module)
    {
        if (world.IsSidecar || world.Monitors.Active is not { } term || FindStarted(module) is not { } writer)
        {
            return;
        }

        world.Monitors.Outage.Begin();
        _ = writer.WriteAsync("note", $"0@{writer.Id}");
        var wait = world.Operator.CallAsync(term, new JsonObject { ["prefix"] = "module wait", ["module"] = module, ["timeout"] = 30L });
        await world.Time.AdvanceAsync(1);
        world.Operator.Publish(world.Wanted[module].Next(world));
        await world.Time.AdvanceAsync(SettleSeconds);
        History.Require(FindStarted(module) is not null, "a reload stops a module for the rest of a monitor outage", module);
        History.Require(wait.IsCompleted, "'module wait' outlasts its timeout in a monitor outage", module);
        if (world.OneIn(2))
        {
            writer.Crash();
            await world.Time.AdvanceAsync(60);
            var reason = StatusOf(term, module)?.Reason ?? "";
            History.Require(reason.Contains("monitors", StringComparison.Ordinal), "a wait for the monitors is not reported", reason);
        }

        var obstacles = RemoveObstacles();
        await WaitForRecoveryAsync();
        await CheckModulesAsync(term, obstacles);
    }

    /// <summary>Waits for a minute without an upgrade or a migration, and for the next retry of each module that has failed.</summary>
    public async Task WaitForRecoveryAsync()
    {
        var start = world.Time.Now;
        do
        {
            await world.Time.AdvanceAsync(5);
            FixDefects();
        }
        while (world.Time.Now - start < 2 * MaxRetryDelay && (IsRecent(start) || IsRecent(world.Upgrades.LastActivity) || AwaitsRetry()));

        bool IsRecent(TimeSpan time) => world.Time.Now - time < RecoveryTime;

        // The delay before a retry is about a minute, or else less than the time for which the module has been failed.
        bool AwaitsRetry() => world.Monitors.Active is { } term && term.FailedSince.Any(failed =>
            HasGivenUp(term, failed.Key) && IsRecent(start + new[] { (start - failed.Value).Duration(), MaxRetryDelay }.Min()));
    }

    private static ModuleStatus? StatusOf(Term term, string module) => term.Host.FindAgent(module)?.Status();

    /// <summary>It has used up its restarts by its own fault, so it is rightly retried only slowly.</summary>
    private static bool HasGivenUp(Term term, string module) => StatusOf(term, module) is { State: ModuleState.Failed, BlockedBy: "" }
        && term.OwnFaults.Count(name => name == module) > term.Host.Options.Restarts.Restarts;

    /// <summary>The operator replaces code that cannot work, unless the host is still deciding on it.</summary>
    private void FixDefects()
    {
        foreach (var code in world.Wanted.Values.Where(world.Upgrades.IsDefective).ToList())
        {
            if (world.Operator.CommandsFor(code.Name) == 0 && world.Monitors.FindInstallation(code.Name)?.Watch is null)
            {
                world.Operator.Publish(code.Next(world));
            }
        }
    }

    private SimulatedRunner? FindStarted(string module) => world.Runners.Find(runner => runner.Code.Name == module && runner.HasStarted);

    private bool IsSettled(Term term) => world.Time.Now - term.ActiveSince > TimeSpan.FromMinutes(1);

    private void CheckHealth(Term term)
    {
        var details = term.Checks.Values.SelectMany(static check => check.Detail).ToList();
        foreach (var module in world.Monitors.Enabled)
        {
            var status = StatusOf(term, module);
            var isRight = status?.State == ModuleState.Running && status.Version == $"{world.Wanted[module].Version}";
            var isNamed = details.Exists(line => line.Contains($"'{module}'", StringComparison.Ordinal));
            History.Require(isRight || isNamed, "health does not name a module that is not running", $"{module} is {status?.State}");

            // The manager makes a command wait while its module is starting.
            var waits = term.Host.Commands.Find($"{module} add") is { } command && term.Host.IsStarting(command);
            History.Require(!waits || status?.BlockedBy.Length == 0, "a command waits for a blocked module", module);
        }
    }

    private void CheckYield(Term term)
    {
        var disk = term.Manager.Disk;
        var hasStandby = world.Managers.Exists(static manager => manager.Disk is { WriteError: 0, Missing.Count: 0 });
        var hasYielded = world.Time.Now - term.Manager.YieldedAt < Term.YieldInterval + TimeSpan.FromMinutes(1);
        if (disk is { WriteError: not 0, Missing.Count: 0 } && hasStandby && !hasYielded)
        {
            var stopped = world.Monitors.Enabled.FirstOrDefault(
                module => world.Wanted[module].NeedsDisk && !IsWorking(module) && !HasGivenUp(term, module));
            History.Require(stopped is null, "a manager with a bad disk stays active", stopped);
        }

        bool IsWorking(string module) =>
            StatusOf(term, module)?.State == ModuleState.Running && FindStarted(module)?.WillFailInServe != true;
    }

    private async Task CheckIndependenceAsync(Term term)
    {
        if (term.Manager.Disk is { WriteError: 0, Missing.Count: 0 } && world.Monitors.Enabled.Contains(IndependentModule))
        {
            var reload = world.Operator.ReloadAsync(term, IndependentModule);
            await world.Time.AdvanceAsync(3);
            History.Require(reload.IsCompleted, "a waiting load delays another module", IndependentModule);
        }
    }

    /// <returns>Their names, which show the cause of a violation.</returns>
    private string RemoveObstacles()
    {
        var disk = world.Monitors.Active?.Manager.Disk;
        var obstacles = (world.Storage.IsDown ? " storage" : "") + (world.Monitors.Outage.IsDown ? " monitors" : "")
            + (disk?.WriteError > 0 ? " disk" : "") + (disk?.IsNearlyFull == true ? " space" : "")
            + (disk?.Missing.Count > 0 ? " files" : "");
        History.Note($"removing the obstacles:{obstacles}");
        foreach (var manager in world.Managers)
        {
            manager.Disk.WriteError = 0;
            manager.Disk.IsNearlyFull = false;
            manager.Disk.Missing.Clear();
        }

        world.Storage.End();
        world.Monitors.Outage.End();
        world.Monitors.UpdateHealth();
        world.Monitors.UpdateManagerMap();
        return obstacles;
    }

    private async Task CheckModulesAsync(Term term, string obstacles)
    {
        var calls = world.Monitors.Enabled.Select(module => (module, world.Operator.CallAsync(term, $"{module} add"))).ToList();
        await world.Time.AdvanceAsync(1);
        foreach (var (module, call) in calls)
        {
            var reply = call.IsCompletedSuccessfully ? (await call).OutputText + (await call).Status : "no reply";
            var code = world.Wanted[module];
            var wanted = code.Has(Traits.PartOfCeph) ? $"{code.Version}\n" : $"{code.Version}"; // The host ends that line, as Ceph does.
            var rule = HasGivenUp(term, module) ? "a failed module is not retried" : "no recovery within a minute";
            History.Require(reply == wanted, $"{rule} after [{obstacles.Trim()}]", $"{module} {wanted}: {reply}");
            world.Upgrades.CheckStoredState(module);
        }
    }
}
