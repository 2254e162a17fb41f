using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>
/// Which modules are in observe mode. The mode is a key that every manager follows, under a name that no module can have, so it outlives
/// a failover, an upgrade and the removal of the module. Safe from any thread.
/// </summary>
internal sealed class ModuleModes(IModuleBackend backend, ModuleClients clients, ModuleHostOptions options, TimeProvider time)
{
    public const string Prefix = "mgr/.modes/";
    public const string Observe = "observe";
    public const string Act = "act";

    /// <summary>Named after the module. Format 1 is the plain word <c>observe</c>.</summary>
    public static readonly RecordSet<string> Records = new(Prefix, static text => new(text), static mode => mode)
    {
        IsValid = static (_, mode) => mode == Observe,
        Fallback = "The module is in observe mode; set its mode with 'ceph module mode {module} observe', or with act",
        IsPurged = true,
    };

    /// <summary>The exceptions where observe mode is the default. Format 1 is the plain word <c>act</c>.</summary>
    public static readonly RecordSet<string> Acting = new("mgr/.acting/", static text => new(text), static mode => mode)
    {
        IsValid = static (_, mode) => mode == Act,
        Fallback = "In a sidecar without --act, the module is in observe mode; remove the key with 'ceph config-key rm {key}'",
        IsPurged = true,
    };

    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(25);

    /// <summary>By module. A switch to act mode holds it, so that no call of an observed job starts meanwhile.</summary>
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new(StringComparer.Ordinal);

    /// <summary>The calls of observed jobs that are in progress, with their modules.</summary>
    private readonly ConcurrentDictionary<Task, string> _observedCalls = [];

    public RunLogins Logins { get; } = new();

    /// <summary>Any value counts, so that a damaged key cannot let a module act.</summary>
    public bool IsObserved(string module) =>
        Records.Find(backend.Store, module).Exists || (options.ObservesByDefault && Acting.Find(backend.Store, module).Value is null);

    public string NameOf(string module) => IsObserved(module) ? Observe : Act;

    /// <summary>The command line that ends the module's observe mode.</summary>
    public string ActCommand(string module) => options.Hints.Line($"module mode {module} {Act}");

    public static bool IsModeKey(string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal) || key.StartsWith(Acting.Prefix, StringComparison.Ordinal);

    /// <summary>The mode is durable and in force when this returns. The module need not be known to the host yet.</summary>
    /// <exception cref="CommandException">The module has its own librados connection.</exception>
    public async Task ObserveAsync(Plugin plugin, CancellationToken cancellationToken)
    {
        if ((FindConnection(plugin.Name) ?? FindObstacle(plugin)) is { } obstacle)
        {
            throw new CommandException(Errno.NotSupported, obstacle);
        }

        await Records.PutAsync(backend, plugin.Name, Observe, cancellationToken);
        if (FindConnection(plugin.Name) is { } opened)
        {
            // It connected while the key was written.
            await ActAsync(plugin.Name, CancellationToken.None);
            throw new CommandException(Errno.NotSupported, opened);
        }
    }

    /// <exception cref="CommandException">A step of an observed job does not end in time.</exception>
    public async Task ActAsync(string module, CancellationToken cancellationToken)
    {
        var turn = TurnOf(module);
        using var timeout = new CancellationTokenSource(StepTimeout, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await TakeTurnAfterCallsAsync(module, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandException(
                Errno.Busy,
                $"module '{module}' stays in observe mode, because a step of an observed job or another change of its mode has not "
                    + "finished; pause the jobs that 'ceph module job ls' shows, and try again");
        }

        try
        {
            if (options.ObservesByDefault)
            {
                await Acting.PutAsync(backend, module, Act, cancellationToken);
            }

            if (IsObserved(module))
            {
                await Records.RemoveAsync(backend, module, cancellationToken);
            }
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>Makes a switch to act mode wait for a call. The host cannot tell that call's changes from the module's others.</summary>
    public async Task<T> DelayActAsync<T>(string module, Func<Task<T>> call)
    {
        var turn = TurnOf(module);
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await turn.WaitAsync();
        _observedCalls[ended.Task] = module;
        turn.Release();
        try
        {
            return await call();
        }
        finally
        {
            _observedCalls.TryRemove(ended.Task, out _);
            ended.SetResult();
        }
    }

    private static string Obstacle(string module, string evidence) =>
        $"module '{module}' cannot be observed: it uses its own librados connection ({evidence}), "
            + "and the manager cannot see or stop what it does there";

    /// <summary>A module with a manifest gets a read-only key instead. Those of ceph-mgr expect to write.</summary>
    private static string? FindObstacle(Plugin plugin) =>
        plugin.IsCephPlugin && LibradosUse.Find(plugin.Folder) is { } file
            ? Obstacle(plugin.Name, $"see {ModuleText.OneLine(file)}")
            : null;

    private async Task TakeTurnAfterCallsAsync(string module, CancellationToken cancellationToken)
    {
        await TurnOf(module).WaitAsync(cancellationToken);
        try
        {
            await Task.WhenAll(_observedCalls.Where(call => call.Value == module).Select(static call => call.Key))
                .WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            TurnOf(module).Release();
            throw;
        }
    }

    private SemaphoreSlim TurnOf(string module) => _turns.GetOrAdd(module, static _ => new SemaphoreSlim(1));

    private string? FindConnection(string module)
    {
        var obstacle = Obstacle(module, "it is connected now");
        if (Logins.HasRun(module, canWrite: true))
        {
            return $"{obstacle}; run 'ceph mgr module disable {module}', repeat this command, and enable the module again";
        }

        return clients.Has(module) ? obstacle : null;
    }
}
