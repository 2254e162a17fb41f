using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Runs.Runtimes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Simulation;

/// <summary>A manager or a sidecar. Like the real ones, it runs a new module host for each term.</summary>
internal sealed class Manager(World world, string name) : IRuntime
{
    public string Name => name;

    public Disk Disk { get; } = new(world);

    public Term? Term { get; private set; }

    /// <summary>The options in this manager's own section, which override those of the section <c>mgr</c>.</summary>
    public Dictionary<string, string> OwnOptions { get; } = [];

    public TimeSpan? YieldedAt { get; set; }

    public bool IsFinished { get; set; }

    public async Task RunAsync()
    {
        // For packages, and for what the host writes without ILocalFiles.
        var state = Path.Combine(world.Scratch, name);
        while (!IsFinished)
        {
            await RunTermAsync(state);
            await world.DelayUpToAsync(3);
        }
    }

    public string? FindObstacle(RunnerStart start) => null;

    public async Task<IRunner> StartAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        await world.DelayUpToAsync(0.2).WaitAsync(cancellationToken);
        if (world.Versions[start.Plugin.Version].Has(Traits.WritesFileWhileLoading))
        {
            Disk.ProbeWrite(start.Plugin.Folder);
        }

        return new SimulatedRunner(world, Term!, start);
    }

    private async Task RunTermAsync(string stateDirectory)
    {
        var term = new Term(world, this);
        world.Monitors.Changed += term.View.Receive;
        await using (var services = Compose(term, stateDirectory))
        {
            term.Host = services.GetRequiredService<ModuleHost>();
            term.Host.ModuleChanged += term.NoteStatus;
            Disk.Cache = services.GetRequiredService<PackageCache>();
            Term = term;
            if (!world.IsSidecar)
            {
                await term.Host.StandByAsync(CancellationToken.None);
            }

            world.Monitors.UpdateManagerMap();
            term.Host.IsFailingOver = await term.Ended;
            world.History.Require(!term.Host.Running.IsFaulted, "the host has an internal error", term.Host.Running.Exception);
        }

        world.Monitors.Changed -= term.View.Receive;

        // The trial load of an upgrade belongs to its command, which ends once that run has exited.
        await Task.WhenAny(Task.WhenAll(term.Commands), world.Time.DelayAsync(5));
        var leftover = world.Runners.Find(runner => runner.Term == term);
        world.History.Require(leftover is null, "a run outlives its host", leftover);
        term.Ports.RequireAllClosed();
        world.Monitors.Fail(term);
    }

    private ServiceProvider Compose(Term term, string stateDirectory)
    {
        var options = new ModuleHostOptions
        {
            StateDirectory = stateDirectory,
            SdkDirectory = stateDirectory,
            PluginPaths = [Disk.PluginPath],
            IsSidecar = world.IsSidecar,
            SkipsMissing = !world.IsSidecar,
            IsMissed = static _ => true,
            ParallelStarts = 2,

            // A quarter of the real number of idle turns, which are most of a seed's cost.
            AccountInterval = TimeSpan.FromSeconds(1),
            MaxStoreCopyBytes = world.MaxCopyBytes,
            StallClock = world.Time,
        };
        return new ServiceCollection().AddModuleHost()
            .AddSingleton(options)
            .AddSingleton(new HostEnvironment(options, term, world.Time, world.History) { Files = Disk })
            .AddSingleton(new ContainerMemory("/dev/null", stateDirectory))
            .AddSingleton<IModuleBackend>(term)
            .AddSingleton<TimeProvider>(world.Time)
            .AddSingleton<ILoggerFactory>(world.History)
            .AddSingleton<IPackageFiles>(Disk)
            .AddSingleton<Func<RunnerStart, IRuntime>>(_ => _ => this)
            .BuildServiceProvider();
    }
}
