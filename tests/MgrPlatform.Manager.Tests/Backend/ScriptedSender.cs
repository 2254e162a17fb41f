using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Tests.Backend;

/// <summary>A cluster that takes every command and remembers it.</summary>
internal sealed class ScriptedSender : ICommandSender
{
    public List<(CommandTarget Target, string Command)> Sent { get; } = [];

    public List<ClusterLogEntry> Logged { get; } = [];

    public CommandResult Reply { get; set; } = CommandResult.Success("");

    /// <summary>What the monitors do before they reply.</summary>
    public Action? BeforeReply { get; set; }

    public Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        Sent.Add((target, command.ToJsonString()));
        BeforeReply?.Invoke();
        return Task.FromResult(Reply);
    }

    public void Log(ClusterLogEntry entry) => Logged.Add(entry);
}
