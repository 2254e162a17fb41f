using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.Modules.Hosting;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Simulation;

/// <summary>The cluster as one module host sees it, first as a standby and then as the active manager.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, so there is nothing to dispose.")]
internal sealed partial class Term(World world, Manager manager) : IModuleBackend
{
    public static readonly TimeSpan YieldInterval = TimeSpan.FromMinutes(10);

    private const string Replaced = "this manager is no longer active";
    private const string Failed = "the monitors have returned an error";

    private readonly TaskCompletionSource<bool> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _ending = new();

    /// <summary>As in a real manager, the writes of one key are sent one at a time.</summary>
    private readonly Dictionary<string, Task> _lastWrites = [];
    private uint _epoch;
    private bool _isYielding;

    public Manager Manager => manager;

    public View View { get; } = new(world);

    public Ports Ports => field ??= new Ports(world, this);

    public ModuleHost Host { get; set; } = null!;

    /// <summary>The result is true for a failover, and false for an exit.</summary>
    public Task<bool> Ended => _ended.Task;

    public bool IsEnding => Ended.IsCompleted;

    public CancellationToken Ending => _ending.Token;

    public bool IsActive => world.Monitors.Active == this;

    public TimeSpan? ActiveSince { get; private set; }

    /// <summary>The runs whose librados client is not blocklisted.</summary>
    public List<SimulatedRunner> Clients { get; } = [];

    /// <summary>The module of each failure whose cause is the module itself, or one that the host cannot see.</summary>
    public List<string> OwnFaults { get; } = [];

    /// <summary>When each module was first reported as failed.</summary>
    public Dictionary<string, TimeSpan> FailedSince { get; } = [];

    /// <summary>The writes that runs have asked for, and that the host has not passed on yet.</summary>
    public List<(string Key, string? Value, SimulatedRunner Run)> RequestedWrites { get; } = [];

    /// <summary>The operators' commands, which are cancelled at the end of the term.</summary>
    public List<Task> Commands { get; } = [];

    public ImmutableArray<ModuleReport> Reported { get; private set; } = [];

    public ImmutableSortedDictionary<string, HealthCheck> Checks { get; private set; } =
        ImmutableSortedDictionary<string, HealthCheck>.Empty;

    /// <summary>By module: the codes of its health checks.</summary>
    public Dictionary<string, string> Alarms { get; } = [];

    public ClusterIdentity Identity { get; } = new(manager.Name, Guid.Empty, "ceph version 20.2.4", "tentacle");

    public bool HasMonitorSession => !world.Monitors.Outage.IsDown;

    public ImmutableSortedSet<string> EnabledModules => world.Monitors.Enabled;

    public KeySnapshot Store => View.Store;

    public KeySnapshot Options =>
        manager.OwnOptions.Aggregate(View.Options, static (options, own) => options.With(own.Key, own.Value));

    public IReadOnlyCollection<DaemonState> Daemons => [];

    public long CountersVersion => 0;

    public IPlacement? Placement => null;

    public IPerfQueries? PerfQueries => null;

    public bool WasReplaced => ActiveSince is not null && !IsActive;

    private DateTimeOffset? StoredYieldTime => DiskRecord.Records.Find(world.Monitors.Store, manager.Name).Value?.YieldedAt;

    public void Activate(uint epoch)
    {
        _epoch = epoch;
        world.History.Note($"mgr.{manager.Name} is active");
        ActiveSince = world.Time.Now;
        View.CatchUp(world.Monitors.Acknowledged);
        Host.StartAsync(CancellationToken.None);
        world.AllClears += Alarms.Count == 0 ? 1 : 0;
    }

    public void End(bool isFailover)
    {
        // A manager stores its decision before it asks for the failover, so the interval also applies if it crashes in between.
        if (_isYielding)
        {
            manager.YieldedAt = world.Time.Now;
            _isYielding = false;
        }

        if (ActiveSince is not null && !IsEnding)
        {
            world.Disturb();
            world.Models.Values.ToList().ForEach(static model => model.NoteEviction());
        }

        _ended.TrySetResult(isFailover);
        _ = _ending.CancelAsync();
    }

    /// <param name="id">It is the same when a client resends the command.</param>
    public Task<CommandResult> ExecuteAsync(
        JsonObject command, byte[]? input = null, string? id = null, CancellationToken cancellationToken = default)
    {
        var request = new CommandRequest(JsonNode.Parse(command.ToJsonString())!.AsObject(), input, CommandCaller.Local) { Id = id };
        return Host.ExecuteAsync(request, cancellationToken);
    }

    public void NoteStatus(ModuleStatus status)
    {
        if (status.State == ModuleState.Failed)
        {
            FailedSince.TryAdd(status.Name, world.Time.Now);
        }
    }

    public Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken)
    {
        var module = key.Split('/')[1];
        var index = RequestedWrites.FindLastIndex(write => write.Key == key && write.Value == value);
        var run = index < 0 ? null : RequestedWrites[index].Run;
        if (run is not null)
        {
            RequestedWrites.RemoveAt(index);
            world.History.Acted(run);
        }
        else if (module != SimulatedBank.Module)
        {
            var serving = world.Runners.Find(other => other.Term == this && other.Code.Name == module && other.HasStarted);
            world.History.Require(serving is null, "the host changes the data of a module that is serving", serving);
        }

        return WriteAsync(value is null ? "rm" : "set", key, () =>
        {
            world.History.Note($"    committed {key}{(world.Wanted.ContainsKey(module) ? $" = {value}" : "")}");
            var model = world.Models.GetValueOrDefault(module);
            var before = model is null ? "" : world.Monitors.KeysOf(module);
            run?.StoredWrites.Add((key, value));
            var yieldedAt = StoredYieldTime;
            world.Monitors.Set(key, value);
            if (StoredYieldTime != yieldedAt)
            {
                // The decision counts from its commit, which can come after the end of the term if the monitors were down.
                _isYielding = true;
                manager.YieldedAt = IsEnding ? world.Time.Now : manager.YieldedAt;
            }

            if (run is not null)
            {
                model?.Wrote(run, before, world.Monitors.KeysOf(module));
            }
            else if (model is not null || world.Operator.IsPurging(module))
            {
                world.History.Replaced(module);
            }

            if (world.CrashesAfterJobWrite && key.StartsWith(JobStore.Prefix, StringComparison.Ordinal))
            {
                world.CrashesAfterJobWrite = false;
                world.History.Count("crashes after a job's write");
                world.Monitors.Fail(this);
            }
        }).WaitAsync(cancellationToken);
    }

    public Task SetOptionAsync(string key, string? value, CancellationToken cancellationToken) =>
        WriteAsync("config", key, () => world.Monitors.SetOption(key, value)).WaitAsync(cancellationToken);

    public async Task<CommandResult> SendCommandAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        if ((string?)command["prefix"] == "osd set")
        {
            var run = RunAfter('@', (string?)command["sender"]);
            world.History.Count(run.IsLoading ? "commands of constructors" : "commands of jobs and migrations");
            world.History.Acted(run);
        }

        var result = CommandResult.Done;
        var prefix = (string)command["prefix"]!;
        var name = prefix.StartsWith("config-key", StringComparison.Ordinal) ? $"{prefix} {command["key"]}".TrimEnd() : prefix;
        var isAnswered = await RequestAsync(name, () => result = Execute(command, input)).WaitAsync(cancellationToken);
        return isAnswered ? result : CommandResult.Failure(Errno.TryAgain, Failed);
    }

    public IDisposable Subscribe(Action<BackendEvent> handler)
    {
        View.Changed += handler;
        return new Lease(() => View.Changed -= handler);
    }

    public void ReportModules(ImmutableArray<ModuleReport> modules)
    {
        Reported = modules;
        world.Monitors.UpdateManagerMap();
    }

    public void SetHealthChecks(string owner, ImmutableSortedDictionary<string, HealthCheck> checks)
    {
        Checks = owner.Length == 0 ? checks : Checks;
        if (world.Wanted.ContainsKey(owner))
        {
            Alarms[owner] = string.Join(' ', checks.Keys);
            world.AllClears += IsActive && checks.IsEmpty ? 1 : 0;
        }
    }

    public Document? FindDocument(string name) => world.Monitors.Documents.Find(name);

    public async Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken)
    {
        var store = KeySnapshot.Empty;
        return await RequestAsync($"read {prefix}", () => store = world.Monitors.Store).WaitAsync(cancellationToken)
            ? KeySnapshot.Of(store.Below(prefix).Select(pair => KeyValuePair.Create(prefix + pair.Key, pair.Value)))
            : throw new ModuleCallException(-Errno.TryAgain, Failed);
    }

    public async Task<KeySnapshot> ReadOwnOptionsAsync(CancellationToken cancellationToken) =>
        await RequestAsync("config get", static () => { }).WaitAsync(cancellationToken)
            ? KeySnapshot.Of(manager.OwnOptions)
            : throw new ModuleCallException(-Errno.TryAgain, Failed);

    public async Task<KeySnapshot> ReadSharedOptionsAsync(CancellationToken cancellationToken) =>
        await RequestAsync("config get", static () => { }).WaitAsync(cancellationToken)
            ? world.Monitors.Options
            : throw new ModuleCallException(-Errno.TryAgain, Failed);

    public async Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken)
    {
        await world.Monitors.CommitAsync(static () => { }).WaitAsync(cancellationToken);
        View.CatchUp(world.Monitors.Commits);
        return IsActive ? _epoch : null;
    }

    public DaemonState? FindDaemon(DaemonKey key) => null;

    public JsonNode? FindCephOption(string name) => null;

    public void WriteClusterLog(ClusterLogEntry entry)
    {
        world.History.Note($"    {entry}");
        world.History.ClusterLog.Add(entry.Message);
        if (Eviction().Match(entry.Message) is { Success: true } eviction)
        {
            world.Models.GetValueOrDefault(eviction.Groups["module"].Value)?.NoteEviction();
        }
    }

    public void UpdateProgress(ProgressEvent progress)
    {
    }

    public void CompleteProgress(string id)
    {
    }

    public void ClearProgress(string owner)
    {
    }

    public void SetServiceUri(string module, string? uri)
    {
    }

    public void SetClients(ImmutableArray<ModuleClient> clients)
    {
    }

    [GeneratedRegex(@"^Module (?<module>\w+): .*\bcopy\b.*\b(deleted|evicted)\b")]
    private static partial Regex Eviction();

    private Task WriteAsync(string verb, string key, Action change)
    {
        return _lastWrites[key] = WriteAfterAsync(_lastWrites.GetValueOrDefault(key, Task.CompletedTask));

        async Task WriteAfterAsync(Task previous)
        {
            await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var wasActive = !WasReplaced;
            var isAnswered = await RequestAsync($"{verb} {key}", () =>
            {
                if (!WasReplaced || (wasActive && world.Monitors.AcceptsLateWrites))
                {
                    change();
                }
            });
            if (WasReplaced || !isAnswered)
            {
                throw WasReplaced ? new ModuleCallException(-Errno.Stale, Replaced) : new ModuleCallException(-Errno.TryAgain, Failed);
            }
        }
    }

    /// <summary>One round trip to the monitors. The reply arrives after all commits that precede it.</summary>
    /// <returns>False if it has failed, before or after its effect.</returns>
    private async Task<bool> RequestAsync(string name, Action effect)
    {
        var isAnswered = await world.Breakpoints.PassAsync($"mgr.{manager.Name}: {name}");
        if (isAnswered)
        {
            var commit = 0L;
            await world.Monitors.CommitAsync(() =>
            {
                effect();
                commit = world.Monitors.Commits;
            });
            isAnswered = await world.Breakpoints.PassAsync($"mgr.{manager.Name}: {name} done");
            View.CatchUp(commit);
            world.Monitors.Acknowledged = IsActive ? Math.Max(commit, world.Monitors.Acknowledged) : world.Monitors.Acknowledged;
        }

        if (!isAnswered)
        {
            world.History.Count("failed requests to the monitors");
            world.Models.Values.ToList().ForEach(static model => model.NoteFailedWrite());
        }

        return isAnswered;
    }

    private CommandResult Execute(JsonObject command, ReadOnlyMemory<byte> input)
    {
        switch ((string)command["prefix"]!)
        {
            case "osd blocklist":
                Clients.Remove(RunAfter('/', (string?)command["addr"]));
                break;
            case "osd set" when command["step"] is { } step:
                var state = JobState.Parse(JsonElement.Parse(step.ToJsonString()));
                world.History.Jobs.ChangedCluster(state, (bool)command["cleanup"]!, isFenced: WasReplaced);
                break;
            case CommandDescriptions.Prefix:
                return CommandDescriptions.Reply(Host.Commands);
            case not ("config-key get" or "config-key dump" or "osd set") when WasReplaced:
                return CommandResult.Failure(Errno.Stale, Replaced);
            case "mgr fail":
                Yield();
                break;
            case "mgr module enable":
                world.Monitors.SetEnabled((string)command["module"]!, isEnabled: true);
                break;
            case var prefix when prefix.StartsWith("config-key", StringComparison.Ordinal):
                return world.Monitors.RunKeyCommand(prefix, (string?)command["key"] ?? "", input);
            default:
                break;
        }

        return CommandResult.Done;
    }

    private void Yield()
    {
        world.History.Count("yields");
        world.History.Require(!(world.Time.Now - manager.YieldedAt < YieldInterval / 2), "failovers loop", $"mgr.{manager.Name}");
        manager.YieldedAt = world.Time.Now;
        world.Monitors.Fail(this);
    }

    /// <summary>Every command of a simulated module ends with the ID of its run.</summary>
    private SimulatedRunner RunAfter(char separator, string? text) =>
        world.History.Runs[int.Parse(text!.Split(separator)[^1], CultureInfo.InvariantCulture) - 1];
}
