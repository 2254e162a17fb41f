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

    /// <summary>Null before the monitors have told.</summary>
    public MgrMap? MgrMap => _client.Monitors.Maps.MgrMap;

    /// <param name="whenReplied">Told of each command that the monitors have carried out or refused; what it throws ends the step.</param>
    /// <exception cref="ClientException">The monitors refuse client.admin.</exception>
    public static async Task<DevAdmin> ConnectAsync(
        DevDirectory directory, StartupWaiter waiter, CancellationToken cancellationToken, Action<string>? whenReplied = null)
    {
        var client = await waiter.AwaitAsync(
            token => ClusterClient.ConnectAsync(
                directory.Load(new EntityName(EntityType.Client, "admin")), StartupWaiter.Limit, NullLoggerFactory.Instance, token),
            static () => "the monitors to authenticate client.admin",
            cancellationToken);
        await client.Manager.StartAsync(); // From now on we know which manager is active.
        return new DevAdmin(directory, client, waiter, whenReplied);
    }

    /// <summary>Runs one step of cluster initialization, however long the monitors take.</summary>
    /// <exception cref="CommandLineException">The monitors refuse something, or do not answer in time.</exception>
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

    /// <summary>What clients are told that they can send.</summary>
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

    /// <summary>Asks the active manager, whichever that is now, a command for managers.</summary>
    /// <param name="limit">Then the answer is ETIMEDOUT.</param>
    public Task<CommandResult> AskManagerAsync(string command, TimeSpan limit, CancellationToken cancellationToken) =>
        _client.Manager.CommandAsync(command, default, limit, cancellationToken);

    /// <summary>Waits until the map of the managers is as it should be.</summary>
    public Task WhenManagersAsync(Func<MgrMap, bool> isRight, CancellationToken cancellationToken) =>
        _client.Monitors.WhenAsync(maps => maps.MgrMap is { } map && isRight(map) ? map : null, cancellationToken);

    /// <summary>Where a module of the active manager listens; null when the monitors have not heard of it within the limit.</summary>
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
    /// Makes sure that an entity has a key, and that its folder has it too. Capabilities that somebody has changed stay as they are.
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
