using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// Starts and stops the components of an active manager in order. Each term has its own instance. A standby keeps one ready
/// (<see cref="StandByAsync"/>), which follows the maps and keeps modules loaded but serves no clients.
/// </summary>
/// <param name="scope">Owns the module host and its dependencies.</param>
internal sealed class ActiveTerm(
    IAsyncDisposable scope,
    ManagerBackend backend,
    ModuleHost host,
    TermFence fence,
    TermStatistics statistics,
    TermSubscriptions subscriptions,
    TermServer server,
    TermLoop loop,
    CommandLearner commandLearner) : IAsyncDisposable
{
    /// <summary>A module that hangs while it loads must not keep the cluster without a manager.</summary>
    private static readonly TimeSpan CephCommandsTimeout = TimeSpan.FromSeconds(20);

    private Task _running = Task.CompletedTask;

    public ManagerBackend Backend => backend;

    public TermFence Fence => fence;

    public ModuleHost Host => host;

    /// <inheritdoc cref="TermLoop.Turns"/>
    public int Turns => loop.Turns;

    public TickTimer Timer => loop.Timer;

    public PgMapSnapshot PublishedStatistics => statistics.Documents.Map;

    /// <summary>
    /// The loop that follows the cluster and supervises the modules, from <see cref="StandByAsync"/> on. It completes before the term ends
    /// only if it fails or stalls.
    /// </summary>
    public Task Running => host.Running.IsFaulted ? host.Running : _running;

    /// <summary>Every command that this manager handles.</summary>
    public CommandTable Commands => server.Commands.Table;

    public IReadOnlyList<CounterGroup> Counters() => server.ReadCounters(host);

    /// <summary>Subscribes to the maps, waits for them, and loads the modules that are kept warm.</summary>
    /// <returns>The number of warm modules.</returns>
    public async Task<int> StandByAsync(CancellationToken cancellationToken)
    {
        _running = StallTimer.WatchAsync("the manager's loop", host.Options.StallClock, loop.RunAsync);
        await subscriptions.SubscribeAsStandbyAsync();
        await subscriptions.WaitForMapsAsync(cancellationToken);
        await commandLearner.LearnAsync(cancellationToken);
        await host.StandByAsync(cancellationToken);
        return await host.WhenWarmAsync(cancellationToken);
    }

    /// <summary>Listens and starts the modules, without waiting for them to load. Call <see cref="StandByAsync"/> first.</summary>
    public async Task<EntityAddressVector> StartAsync(CancellationToken cancellationToken)
    {
        var begun = loop.BeginAsync();
        var commands = commandLearner.LearnAsync(cancellationToken); // The previous manager's list, which is replaced soon.
        await subscriptions.SubscribeAsActiveAsync();

        // Reports and modules must see the maps that arrived before the failover, even if the loop was behind.
        await begun.WaitAsync(cancellationToken);
        var addresses = await server.ListenAsync(cancellationToken);
        loop.Timer.Start();
        await subscriptions.WaitForMapsAsync(cancellationToken);
        await host.StartAsync(cancellationToken);
        loop.FetchAllMetadata();
        await commands;
        return addresses;
    }

    /// <summary>An available ceph-mgr has listed the commands of all modules, so scripts enable one and use it at once.</summary>
    public async Task WaitForCephCommandsAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(CephCommandsTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await host.WhenCephCommandsListedAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Completes when every enabled module runs, has failed or cannot run.</summary>
    public async Task WhenSettledAsync(CancellationToken cancellationToken)
    {
        await host.WhenSettledAsync(cancellationToken);
        server.Commands.MarkSettled();
    }

    /// <inheritdoc cref="TermCommands.ExecuteAsync"/>
    public Task<CommandResult> ExecuteAsync(CommandRequest request, bool isTell, CancellationToken cancellationToken) =>
        server.Commands.ExecuteAsync(request, isTell, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await loop.CancelWorkAsync();
        subscriptions.StopFollowingOptions();
        await loop.Timer.StopAsync();
        await server.DisposeAsync();
        await scope.DisposeAsync(); // Stops the module host first, then what it depends on.
        subscriptions.StopListening(); // Only now, because a write in a module's shutdown waits for its echo.
        loop.Complete();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // ManagerDaemon reports a failure of Running.
        await commandLearner.Reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await loop.WhenWorkIsDoneAsync();
        await subscriptions.UnsubscribeAsync();
    }
}
