using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Backend;

/// <summary>Asks each version of a target once for its command descriptions. Thread-safe.</summary>
/// <param name="findVersion">See <see cref="TargetVersions"/>.</param>
/// <param name="hasSession">Whether the monitors can be reached, which a command for another daemon needs too.</param>
internal sealed class DescriptionCache(
    Func<CommandTarget, JsonObject, ReadOnlyMemory<byte>, CancellationToken, Task<CommandResult>> send,
    Func<CommandTarget, string?> findVersion,
    Func<bool> hasSession,
    TimeProvider time)
{
    public static readonly CommandTarget Monitors = new("mon", "");
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    private const int MaxTargets = 50_000;
    private const int MaxSharedTables = 16;

    private readonly Lock _lock = new();
    private readonly Dictionary<CommandTarget, Request> _requests = [];
    private readonly Dictionary<string, CommandTable> _tablesByHash = [];
    private volatile CommandTable? _lastOfMonitors;

    /// <summary>Keeps the monitors' descriptions for the time when they cannot be asked.</summary>
    public void Remember(CommandTable ofMonitors) => _lastOfMonitors = ofMonitors;

    /// <inheritdoc cref="Modules.Data.Backend.IModuleBackend.DescribeCommandsAsync"/>
    public async Task<CommandTable?> FindAsync(CommandTarget target, CancellationToken cancellationToken)
    {
        var table = await FindRequest(target.IsDaemon ? target : Monitors).WaitAsync(cancellationToken);

        // The earlier descriptions of a restarted daemon could lack a safeguard that the built-in table has.
        return table ?? (target.IsDaemon ? null : _lastOfMonitors);
    }

    private Task<CommandTable?> FindRequest(CommandTarget target)
    {
        lock (_lock)
        {
            var version = findVersion(target);
            if (_requests.TryGetValue(target, out var known) && known.Version == version && !ShouldRetry(known))
            {
                return known.Table;
            }

            if (version is null || !hasSession())
            {
                return Task.FromResult<CommandTable?>(null);
            }

            if (_requests.Count >= MaxTargets)
            {
                _requests.Clear();
            }

            var request = new Request(version, time.GetTimestamp(), Task.Run(() => FetchAsync(target)));
            _requests[target] = request;
            return request.Table;
        }
    }

    private bool ShouldRetry(Request request) =>
        request.Table is { IsFaulted: true } or { IsCompletedSuccessfully: true, Result: null }
        && time.GetElapsedTime(request.SentAt) >= RetryInterval;

    /// <summary>Callers share the request, so a module that is reloaded must not cancel it.</summary>
    private async Task<CommandTable?> FetchAsync(CommandTarget target)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        try
        {
            var reply = await send(target, new JsonObject { ["prefix"] = CommandDescriptions.Prefix }, default, timeout.Token);
            if (!reply.IsSuccess || Parse(target, reply.Output.Span) is not { Entries.IsEmpty: false } table)
            {
                return null;
            }

            if (!target.IsDaemon)
            {
                Remember(table);
            }

            return table;
        }
        catch (Exception error) when (error is OperationCanceledException or ClientException or JsonException or InvalidOperationException)
        {
            return null; // The module's own command reports a target that is unreachable.
        }
    }

    /// <summary>Thousands of OSDs have only a few different tables.</summary>
    private CommandTable Parse(CommandTarget target, ReadOnlySpan<byte> json)
    {
        if (!target.IsDaemon)
        {
            return CommandDescriptions.FromJson(JsonElement.Parse(json)).Table;
        }

        var hash = Convert.ToHexString(SHA256.HashData(json));
        lock (_lock)
        {
            if (_tablesByHash.TryGetValue(hash, out var known))
            {
                return known;
            }

            if (_tablesByHash.Count >= MaxSharedTables)
            {
                _tablesByHash.Clear();
            }

            return _tablesByHash[hash] = CommandDescriptions.FromJson(JsonElement.Parse(json)).Table;
        }
    }

    private sealed record Request(string Version, long SentAt, Task<CommandTable?> Table);
}
