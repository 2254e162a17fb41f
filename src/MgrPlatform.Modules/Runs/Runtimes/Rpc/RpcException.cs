using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>The connection to a runner closed, or the runner violated the protocol. Every call in progress fails with it.</summary>
public sealed class RpcException(string reason) : Exception(reason)
{
    /// <summary>Converts the other side's error response to an exception.</summary>
    internal static ModuleCallException FromError(int code, string message, int? errno, string? traceback) =>
        new(errno is > int.MinValue ? errno.Value : code == RpcConnection.MethodNotFound ? -38 : -22, message, traceback);
}
