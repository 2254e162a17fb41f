using System.Collections.Concurrent;
using System.Text.Json;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.DevHost;

/// <summary>The client with full permissions that initializes a dev cluster.</summary>
public sealed class DevAdmin : IAsyncDisposable
{
    private readonly DevDirectory _directory;
    private readonly ClusterClient _client;
    private readonly StartupWaiter _waiter;
    private readonly Action<string>? _whenReplied;
    private readonly ConcurrentDictionary<object, string> _unanswered = [];

    private DevAdmin(DevDirectory directory, ClusterClient client, StartupWaiter waiter, Action<string>? whenReplied)
    {
        _directory = directory;
        _client = client;
        _waiter = waiter;
        _whenReplied = whenReplied;
    }

    public ClusterClient Client => _client;

    /// <summary>Null until the monitors have sent it.</summary>
    public MgrMap? MgrMap => _client.Monitors.Maps.MgrMap;

    /// <param name="whenReplied">Called with each command that the monitors have replied to. An exception from it fails the step.</param>
    /// <exception cref="ClientException">The monitors refuse client.admin.</exception>
    public static async Task<DevAdmin> ConnectAsync(
        DevDirectory directory, StartupWaiter waiter, CancellationToken cancellationToken, Action<string>? whenReplied = null)
    {
        var client = await waiter.AwaitAsync(
            token => ClusterClient.ConnectAsync(
                directory.Load(new EntityName(EntityType.Client, "admin")), StartupWaiter.Limit, NullLoggerFactory.Instance, token),
            static () => "the monitors to authenticate client.admin",
            cancellationToken);
        await client.Manager.StartAsync(); // Subscribes to the manager map.
        return new DevAdmin(directory, client, waiter, whenReplied);
    }

    /// <summary>Runs one step of cluster initialization, however long the monitors take.</summary>
    /// <exception cref="CommandLineException">The monitors refuse a command, or time out.</exception>
    public Task StepAsync(Func<CancellationToken, Task> step, CancellationToken cancellationToken) => _waiter.AwaitAsync(
        step,
        () => _unanswered.Values.FirstOrDefault() is { } command ? $"the monitors to reply to '{PrefixOf(command)}'" : "the monitors",
        cancellationToken);

    /// <summary>A command that must succeed.</summary>
    /// <exception cref="CommandLineException">The monitors refuse it.</exception>
    public Task<string> AskAsync(string command, CancellationToken cancellationToken) => AskAsync(command, default, cancellationToken);

    /// <inheritdoc cref="AskAsync(string, CancellationToken)"/>
    public async Task<string> AskAsync(string command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var reply = await TryAsync(command, input, cancellationToken);
        return reply.IsSuccess
            ? reply.OutputText
            : throw new CommandLineException($"cluster setup failed: {command}: {reply.Status}", ExitCode.Failure);
    }

    public async Task<JsonDocument> ReadAsync(string prefix, CancellationToken cancellationToken) =>
        JsonDocument.Parse(await AskAsync($$"""{"prefix":"{{prefix}}","format":"json"}""", cancellationToken));

    /// <summary>The commands that the monitors list to clients.</summary>
    public async Task<CommandTable> ReadCommandsAsync(CancellationToken cancellationToken)
    {
        using var described = await ReadAsync(CommandDescriptions.Prefix, cancellationToken);
        return CommandDescriptions.FromJson(described.RootElement).Table;
    }

    /// <summary>For callers that poll and report their own errors. Returns null when there is no reply yet.</summary>
    public async Task<JsonDocument?> TryReadAsync(string prefix, CancellationToken cancellationToken)
    {
        var reply = await _client.Monitors.CommandAsync(
            $$"""{"prefix":"{{prefix}}","format":"json"}""", default, StartupWaiter.Limit, cancellationToken);
        return reply.IsSuccess ? JsonDocument.Parse(reply.Output) : null;
    }

    public async Task<bool> HasQuorumAsync(TimeSpan limit, CancellationToken cancellationToken) =>
        (await _client.Monitors.CommandAsync("""{"prefix":"fsid"}""", default, limit, cancellationToken)).IsSuccess;

    /// <summary>Sends a command to the active manager.</summary>
    /// <param name="limit">After this timeout, the result is ETIMEDOUT.</param>
    public Task<CommandResult> AskManagerAsync(string command, TimeSpan limit, CancellationToken cancellationToken) =>
        _client.Manager.CommandAsync(command, default, limit, cancellationToken);

    /// <summary>Waits until the manager map meets a condition.</summary>
    public Task WhenManagersAsync(Func<MgrMap, bool> isRight, CancellationToken cancellationToken) =>
        _client.Monitors.WhenAsync(maps => maps.MgrMap is { } map && isRight(map) ? map : null, cancellationToken);

    /// <summary>The URI of a module of the active manager; null if the manager map does not list it within the limit.</summary>
    public async Task<string?> FindServiceAsync(string module, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        either.CancelAfter(limit);
        try
        {
            return await _client.Monitors.WhenAsync(maps => maps.MgrMap?.Services.GetValueOrDefault(module), either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>
    /// Creates an entity's key if necessary, and writes it to the entity's directory. Existing capabilities are not changed.
    /// </summary>
    /// <param name="caps">A JSON array, as the command takes it.</param>
    public async Task MakeKeyAsync(string entity, string caps, CancellationToken cancellationToken) =>
        _directory.WriteDaemonKey(entity, await GetKeyringAsync(entity, caps, cancellationToken));

    /// <summary>The keyring of an entity, which is created with these capabilities if it does not exist.</summary>
    public async Task<string> GetKeyringAsync(string entity, string caps, CancellationToken cancellationToken)
    {
        var known = await TryAsync($$"""{"prefix":"auth get","entity":"{{entity}}"}""", default, cancellationToken);
        return known.IsSuccess
            ? known.OutputText
            : await AskAsync($$"""{"prefix":"auth get-or-create","entity":"{{entity}}","caps":{{caps}}}""", cancellationToken);
    }

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private static string PrefixOf(string command)
    {
        using var json = JsonDocument.Parse(command);
        return json.RootElement.GetProperty("prefix").GetString()!;
    }

    private async Task<CommandResult> TryAsync(string command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var asked = new object();
        _unanswered[asked] = command;
        try
        {
            var reply = await _client.Monitors.CommandAsync(command, input, StartupWaiter.Limit, cancellationToken);
            _whenReplied?.Invoke(command);
            return reply;
        }
        finally
        {
            _unanswered.TryRemove(asked, out _);
        }
    }
}
