using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Contract.Replies;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>A module that is enabled in a manager or a sidecar. Until that host has described it, it may have any state.</summary>
/// <param name="Host">For messages, such as "the manager".</param>
/// <param name="Program">What an operator types before one of its commands.</param>
internal sealed record RunningModule(
    string Host, string Program, Func<JsonObject, ReadOnlyMemory<byte>, CancellationToken, Task<CommandResult>> SendAsync)
{
    public static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether it has jobs or stored values; null if that is unknown.</summary>
    public bool? HasState { get; init; }

    public bool MayHaveUnfinishedJobs { get; init; } = true;

    /// <summary>Whether it is known to handle commands now.</summary>
    public bool IsResponsive { get; init; }

    /// <summary>Names the hosts, with the lines that send them the command. Its arguments may be secret, and are not repeated.</summary>
    public static string Refer(RunningModule[] owners, CommandEntry entry, CephArguments arguments)
    {
        var rest = arguments.Words.Length > entry.Signature.Words.Length ? " ..." : "";
        var places = owners.Select(static owner => $"in {owner.Host}");
        var lines = owners.Select(owner => $"\n  {owner.Program} {entry.Prefix}{rest}");
        return $"{string.Join(" and ", places)}; run:{string.Concat(lines)}";
    }

    public static bool IsQueryFailure(Exception error) =>
        error is OperationCanceledException or JsonException or CommandException or ClientException or IOException;

    /// <summary>Sends a command to its host, and parses the reply.</summary>
    public async Task<JsonNode?> QueryAsync(JsonObject command, CancellationToken limit) =>
        JsonNode.Parse((await ReadJsonAsync(command, limit)).Span);

    public async Task<ModuleInfoReader> ReadInfoAsync(string module, CancellationToken limit) =>
        new(JsonElement.Parse((await ReadJsonAsync(new JsonObject { ["prefix"] = "module info", ["module"] = module }, limit)).Span));

    private async Task<ReadOnlyMemory<byte>> ReadJsonAsync(JsonObject command, CancellationToken limit)
    {
        command["format"] = "json";
        var reply = await SendAsync(command, default, limit);
        return reply.IsSuccess ? reply.Output : throw new CommandException(-reply.Code, reply.Status);
    }
}
