using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Data.Backend;

/// <summary>The host's own commands to the monitors. A refusal is thrown as a <see cref="CommandException"/>.</summary>
internal static class MonitorRequests
{
    public static async Task<ReadOnlyMemory<byte>> AskMonitorsAsync(
        this IModuleBackend backend, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var result = await backend.SendCommandAsync(new CommandTarget("mon", ""), command, input, cancellationToken);
        return result.IsSuccess
            ? result.Output
            : throw new CommandException(-result.Code, $"the monitors refused '{command["prefix"]}': {result.Status}");
    }

    /// <summary>The errno for an operator whose command could not read or write a key. It is EIO unless the disk is full.</summary>
    public static int ErrnoOf(Exception refusal) =>
        refusal is CommandException { Errno: Errno.NoSpace } or ModuleCallException { Errno: -Errno.NoSpace }
            ? Errno.NoSpace
            : Errno.InputOutput;

    /// <summary>Sends <c>config-key get</c>, <c>set</c> or <c>rm</c>, which pass bytes unchanged.</summary>
    public static Task<ReadOnlyMemory<byte>> KeyAsync(
        this IModuleBackend backend, string subcommand, string key, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        backend.AskMonitorsAsync(new JsonObject { ["prefix"] = $"config-key {subcommand}", ["key"] = key }, input, cancellationToken);
}
