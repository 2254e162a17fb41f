using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// The modules' own librados and CephFS clients. Those that a run leaves behind are fenced: they are blocklisted, and the module's next
/// run waits for that. They stay registered until then, so that a failover or a restart fences them otherwise. Thread-safe.
/// </summary>
internal sealed class ModuleClients(HostEnvironment env, ModuleDirectory modules) : IHostFeature, IDisposable
{
    /// <summary>
    /// No monitor knows a sidecar's clients, so it stores them for its next start. The names are <c>MODULE/ADDRESSES</c>. Format 1 is
    /// the plain word <c>registered</c>.
    /// </summary>
    private static readonly RecordSet<string> Records = new("mgr/.clients/", static text => new(text), static text => text)
    {
        Fallback = "The client is blocklisted at the next start",
    };

    /// <summary>Per module: both how many may be registered, and how many are blocklisted within the lifetime of an entry.</summary>
    private const int MaxClients = 1000;

    private const int Exited = -1;

    /// <summary>Several beacons. The monitors know an older client, and blocklist it when they replace this manager.</summary>
    private static readonly TimeSpan BeaconDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RecentRefusal = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly Dictionary<string, Fence> _fences = new(StringComparer.Ordinal);
    private ImmutableArray<Entry> _clients = [];
    private TimeSpan _knownToMonitorsBefore = TimeSpan.MinValue;

    public void Register(FeatureRegistry registry)
    {
        registry.RunEnded += FenceRun;
        registry.AddCheck(new("MGR_MODULE_FENCE", "have clients that are not blocklisted"), FindProblems);
        registry.BeforeDrain.Add(NoteStopAsync);
        registry.AfterDrain.Add(FinishAsync);
    }

    /// <summary>Fences what a sidecar that was killed has left behind. Call it before any module starts.</summary>
    public void FenceStored()
    {
        lock (_lock)
        {
            var names = env.Options.IsSidecar ? Records.Names(env.Backend.Store) : [];
            var stored = from name in names
                let parts = name.Split('/', 2)
                select new Entry(parts[0], Exited, new ModuleClient(parts[0], parts[^1]), env.Clock());
            foreach (var module in stored.GroupBy(static entry => entry.Module))
            {
                BeginFence(module.Key, [.. module]);
            }
        }
    }

    public bool Has(string module) => _clients.Any(known => known.Module == module && known.Run != Exited);

    public IEnumerable<ModuleClient> OfOthers(string module) =>
        _clients.Where(known => known.Module != module).Select(static known => known.Client);

    /// <summary>Completes when no client of an exited run of the module waits to be blocklisted.</summary>
    public Task WhenFenced(string module)
    {
        lock (_lock)
        {
            return _fences.GetValueOrDefault(module)?.Work ?? Task.CompletedTask;
        }
    }

    /// <param name="replaces">Removes the run's other clients of this name.</param>
    /// <exception cref="ModuleCallException">There are too many.</exception>
    public async Task AddAsync(string module, int run, ModuleClient client, bool replaces)
    {
        var added = new Entry(module, run, client, env.Clock());
        Entry[] replaced;
        lock (_lock)
        {
            replaced = [.. Of(module, run).Where(known => known.Client == client || (replaces && known.Client.Name == client.Name))];
            if (_clients.Count(known => known.Module == module) - replaced.Length >= MaxClients)
            {
                throw new ModuleCallException(-Errno.TryAgain, $"module '{module}' has {MaxClients} clients already; unregister some");
            }

            Publish(_clients.RemoveRange(replaced).Add(added));
        }

        await StoreAsync(replaced, null);
        await StoreAsync([added], "registered");
    }

    public Task RemoveAsync(string module, int run, ModuleClient client) =>
        RemoveAsync([.. Of(module, run).Where(known => known.Client == client)]);

    public void Dispose() => _stopped.Dispose();

    private IEnumerable<Entry> Of(string module, int run) => _clients.Where(known => known.Module == module && known.Run == run);

    private Task RemoveAsync(Entry[] entries)
    {
        lock (_lock)
        {
            Publish(_clients.RemoveRange(entries));
        }

        return StoreAsync(entries, null);
    }

    private void Publish(ImmutableArray<Entry> clients)
    {
        if (clients != _clients)
        {
            _clients = clients;
            env.Backend.SetClients([.. clients.Select(static known => known.Client)]);
        }
    }

    private async Task StoreAsync(Entry[] entries, string? value)
    {
        foreach (var entry in env.Options.IsSidecar ? entries : [])
        {
            await Records.PutAsync(env.Backend, $"{entry.Module}/{entry.Client.Addresses}", value, CancellationToken.None);
        }
    }

    private void FenceRun(string module, int run)
    {
        lock (_lock)
        {
            Entry[] left = [.. Of(module, run)];
            var others = _clients.RemoveRange(left);

            // A host that has begun to stop can still finish a reload, whose new run needs the fence now.
            var mayRunAgain = modules.Find(module) is { Snapshot.Role: not ModuleRole.None };
            var fencedSince = mayRunAgain ? TimeSpan.MinValue : _knownToMonitorsBefore;

            // Runs in one process can share a client.
            Entry[] unfenced =
            [
                .. from entry in left
                where entry.Since >= fencedSince && !others.Any(other => other.Client.Addresses == entry.Client.Addresses)
                select entry with { Run = Exited },
            ];
            Publish(others.AddRange(unfenced));
            if (unfenced.Length > 0 && !_stopped.IsCancellationRequested)
            {
                BeginFence(module, unfenced);
            }
        }
    }

    private void BeginFence(string module, Entry[] entries)
    {
        if (!_fences.TryGetValue(module, out var fence))
        {
            _fences[module] = fence = new Fence(new TokenBucket(MaxClients, (double)MaxClients / ClientBlocklist.ExpirySeconds, env.Time));
        }

        fence.WaitingSince = fence.Work.IsCompleted ? env.Clock() : fence.WaitingSince;
        fence.Budget.TryTake(entries.Length, credit: MaxClients);
        var (earlier, delay, stopped) = (fence.Work, fence.Budget.Debt, _stopped.Token);
        fence.Work = Task.Run(async () =>
        {
            await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(delay, env.Time, stopped);
            var refusal = await ClientBlocklist.AddAsync(entries.Select(static entry => entry.Client), env.Backend, env.Time, stopped);
            Report(module, fence, entries.Length, refusal);

            // A record that remains, as on a full disk, only repeats the entry at the next start.
            await RemoveAsync(entries).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        });
    }

    /// <summary>After a refusal the next run starts anyway: the clients' process is gone, and waiting would not change the key.</summary>
    private void Report(string module, Fence fence, int count, CommandResult? result)
    {
        var refusal = result is { } refused
            ? $"{count} client(s) of its previous run could not be blocklisted ({ModuleText.OneLine(refused.Status)}), so their locks and "
                + "CephFS sessions remain until they time out. The key needs the capability mon 'allow command \"osd blocklist\"'"
            : null;
        lock (_lock)
        {
            fence.Refusal = refusal is null ? null : (refusal, env.Clock());
        }

        var level = refusal is null ? LogLevel.Information : LogLevel.Warning;
        modules.Find(module)?.Log.Write(level, ModuleLog.HostSource, refusal ?? $"blocklisted {count} client(s) of its previous run");
    }

    private List<string> FindProblems()
    {
        List<string> problems = [];
        lock (_lock)
        {
            foreach (var (module, fence) in _fences)
            {
                if (!fence.Work.IsCompleted && env.Clock() - fence.WaitingSince > ReportDelay)
                {
                    var cause = fence.Budget.Debt > TimeSpan.Zero
                        ? $"it has exceeded its limit of {MaxClients} entries per hour"
                        : "the monitors have not confirmed that";
                    problems.Add($"Module '{module}' waits until the clients of its previous run are blocklisted; {cause}");
                }
                else if (fence.Refusal is { } refusal && env.Clock() - refusal.Time < RecentRefusal)
                {
                    problems.Add($"Module '{module}': {refusal.Text}");
                }
            }
        }

        return problems;
    }

    private Task NoteStopAsync()
    {
        lock (_lock)
        {
            var sendsClients = !env.Options.IsSidecar && !modules.All.Any(static agent => agent.IsStandby);
            _knownToMonitorsBefore = sendsClients ? env.Clock() - BeaconDelay : TimeSpan.MinValue;
        }

        return Task.CompletedTask;
    }

    private async Task FinishAsync()
    {
        Task fenced;
        lock (_lock)
        {
            fenced = Task.WhenAll(_fences.Values.Select(static fence => fence.Work));
        }

        await fenced.WaitAsync(StopTimeout, env.Options.StallClock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _stopped.CancelAsync();
        await fenced.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            Publish([]); // The manager's next term has its own list.
        }
    }

    private sealed record Entry(string Module, int Run, ModuleClient Client, TimeSpan Since);

    private sealed class Fence(TokenBucket budget)
    {
        public TokenBucket Budget => budget;

        public Task Work { get; set; } = Task.CompletedTask;

        public TimeSpan WaitingSince { get; set; }

        public (string Text, TimeSpan Time)? Refusal { get; set; }
    }
}
