using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>A command map as Ceph's clients send it (<c>{"prefix": "fs status", "fs": "cephfs"}</c>) with its input.</summary>
public sealed record CommandRequest(JsonObject Command, ReadOnlyMemory<byte> Input, CommandCaller Caller)
{
    /// <summary>Whether the client has closed its connection. A slow command checks this before it changes anything.</summary>
    public Func<bool> HasClientGone { get; init; } = static () => false;

    /// <summary>Differs between commands, but not when a client resends one after a failover. Null if the sender never resends.</summary>
    public string? Id { get; init; }

    /// <summary>If set, a module's command runs only if its declaration still has this tag.</summary>
    public string? ExpectedDeclaration { get; init; }

    /// <summary>For a module's command, the IDs of the store transactions whose functions are waiting for it.</summary>
    public IReadOnlyList<long> OuterTransactions { get; init; } = [];

    /// <summary>The declaration that <see cref="CommandAdmission"/> checked it against.</summary>
    public CommandDeclaration? Declaration { get; init; }

    public string Prefix => Command["prefix"] is JsonValue value && value.TryGetValue<string>(out var text) ? text : "";

    public string Format => Command["format"] is JsonValue value && value.TryGetValue<string>(out var text) ? text : "";
}
