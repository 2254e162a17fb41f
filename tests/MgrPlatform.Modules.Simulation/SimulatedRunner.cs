using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Simulation;

/// <summary>The process of one run. It takes time to respond and to exit, and it can hang or crash in any request.</summary>
internal sealed class SimulatedRunner : IRunner
{
    private readonly World _world;
    private readonly SimulatedModule _module;
    private readonly CancellationTokenSource _connection = new();
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isKilled;

    public SimulatedRunner(World world, Term term, RunnerStart start)
    {
        _world = world;
        Term = term;
        Start = start;
        Code = world.Versions[start.Plugin.Version];
        IsDisabledByOperator = !world.Monitors.Enabled.Contains(Code.Name);
        _module = new SimulatedModule(world, this);
        world.Runners.Add(this);
        world.History.Runs.Add(this);
        Id = world.History.Runs.Count;
    }

    public int Id { get; }

    public Term Term { get; }

    public RunnerStart Start { get; }

    public Code Code { get; }

    /// <summary>Its constructor has not returned yet.</summary>
    public bool IsLoading { get; set; } = true;

    /// <summary>It has started on a disk on which its <c>serve</c> fails.</summary>
    public bool WillFailInServe { get; set; }

    /// <summary>Its writes that the monitors have committed.</summary>
    public HashSet<(string Key, string? Value)> StoredWrites { get; } = [];

    /// <summary>The writes of its constructor that have returned without being stored yet.</summary>
    public bool IsMigrating { get; set; }

    /// <summary>Its migration step has returned, which the host may or may not have recorded yet.</summary>
    public bool HasMigrated { get; set; }

    /// <summary>The steps and clean-ups that it is running.</summary>
    public List<SimulatedStep> Steps { get; } = [];

    public TimeSpan? StartedAt { get; set; }

    public bool HasStarted => StartedAt is not null;

    public bool HasActed { get; set; }

    public int Notifications { get; set; }

    public string? ShutdownReason { get; set; }

    public bool IsDisabledByOperator { get; set; }

    /// <summary>The host decides on a start before the run's hand-over, and learns of a changed record only after its lag.</summary>
    public bool WasDroppedLongAgo => _world.Upgrades.WasDroppedBefore(Code, _module.PreparingSince - TimeSpan.FromSeconds(_world.ViewLag));

    public bool Hangs { get; private set; }

    public int? ProcessId => null;

    public Task<string> Ended => _ended.Task;

    public override string ToString() => $"{Code.Name} {Code.Version} (run {Start.Run} on mgr.{Term.Manager.Name})";

    public RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters) =>
        new(RespondAsync(method, Parse(writeParameters)), static () => { }) { IsUnsent = Ended.IsCompleted };

    public void Notify(string method, Action<Utf8JsonWriter> writeParameters) => _module.Notify(method, Parse(writeParameters));

    /// <param name="value">Null removes the key.</param>
    public async Task WriteAsync(string key, string? value)
    {
        var write = (Key: StoreKey.Of(Code.Name, key), Value: value, Run: this);
        Term.RequestedWrites.Add(write);
        StoredWrites.Remove((write.Key, value));
        try
        {
            await CallHostAsync("set_store", new { key, value });
        }
        catch (ModuleCallException)
        {
            Term.RequestedWrites.Remove(write);
            throw;
        }

        _world.History.Require(StoredWrites.Contains((write.Key, value)), "a write returns that is not stored", $"{key} of {this}");
    }

    public async Task<RpcReply> CallHostAsync(string method, object parameters)
    {
        _connection.Token.ThrowIfCancellationRequested();
        var reply = await Start.Calls.CallAsync(method, JsonSerializer.SerializeToElement(parameters), _connection.Token);
        _connection.Token.ThrowIfCancellationRequested();
        return reply;
    }

    public void Crash()
    {
        _world.Disturb();
        Term.OwnFaults.Add(Code.Name);
        Kill("it crashed");
    }

    public void Hang()
    {
        _world.Disturb();
        Term.OwnFaults.Add(Code.Name);
        Hangs = true;
    }

    public void Kill(string reason)
    {
        if (!_isKilled)
        {
            _isKilled = true;
            _module.CheckKill(reason);
            _ = ExitAsync(reason);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Kill("its connection was closed");
        await Ended;
    }

    private static JsonElement Parse(Action<Utf8JsonWriter> writeMembers) => JsonElement.Parse(JsonBytes.Write(writer =>
    {
        writer.WriteStartObject();
        writeMembers(writer);
        writer.WriteEndObject();
    }).Span);

    private async Task ExitAsync(string reason)
    {
        await _world.DelayUpToAsync(_world.OneIn(10) ? 2 : 0.05);
        _world.Runners.Remove(this);
        _ = Term.Ports.ExitedAsync(this);
        _ended.SetResult(reason);
        await _connection.CancelAsync();
    }

    private async Task<JsonElement> RespondAsync(string method, JsonElement parameters)
    {
        if (!Ended.IsCompleted)
        {
            var response = HandleAsync(method, parameters);
            await Task.WhenAny(response, Ended);
            if (!Ended.IsCompleted)
            {
                return JsonSerializer.SerializeToElement(await response);
            }
        }

        throw new RpcException(await Ended);
    }

    private async Task<object> HandleAsync(string method, JsonElement parameters)
    {
        var name = method == "initialize" && parameters.GetProperty("describe").GetBoolean() ? "describe" : method;
        if (method != "ping")
        {
            _world.History.Note($"  {this}: {method}");
            _module.CheckRequest(method, parameters);
            await PassAsync(name);
            await MisbehaveAsync();
        }

        await (Hangs ? Ended : Task.CompletedTask);
        try
        {
            var response = Ended.IsCompleted ? new { } : await _module.HandleAsync(method, parameters);
            await (method == "ping" ? Task.CompletedTask : PassAsync($"{name} done"));
            return response;
        }
        catch (Exception error) when (error is not (ModuleCallException or OperationCanceledException))
        {
            _world.History.Require(false, "a call to the host has an internal error", error);
            throw;
        }
    }

    private async Task PassAsync(string name)
    {
        if (!await _world.Breakpoints.PassAsync($"mgr.{Term.Manager.Name}: {Code.Name} {Code.Version} {name}"))
        {
            Crash();
            await Ended;
        }
    }

    private Task MisbehaveAsync()
    {
        switch (_world.RunsMisbehave ? _world.Random.Next(80) : -1)
        {
            case 0:
                Crash();
                break;
            case 1:
                Hang();
                break;
            case >= 70:
                return _world.DelayUpToAsync(20);
            default:
                break;
        }

        return _world.DelayUpToAsync(0.2);
    }
}
