using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Where a sidecar gets its cluster from: a client connection, or a file.</summary>
internal interface IClusterSource : IAsyncDisposable
{
    /// <summary>Why the data is out of date; null when it is current.</summary>
    string? StaleReason { get; }

    /// <inheritdoc cref="IModuleBackend.HasMonitorSession"/>
    bool HasMonitorSession => true;

    /// <inheritdoc cref="IModuleBackend.OwnAddress"/>
    EntityAddress? OwnAddress => null;

    /// <summary>Faults when the source no longer follows the cluster.</summary>
    Task Running { get; }

    /// <summary>Completes when the backend has the maps.</summary>
    Task StartAsync(CancellationToken cancellationToken);

    /// <summary>False if the source can never provide this document.</summary>
    bool Has(string document);

    /// <inheritdoc cref="IModuleBackend.PrepareAsync"/>
    Task PrepareAsync(string name, CancellationToken cancellationToken);

    /// <inheritdoc cref="IModuleBackend.DescribeCommandsAsync"/>
    Task<CommandTable?> DescribeCommandsAsync(CommandTarget target, CancellationToken cancellationToken) =>
        Task.FromResult<CommandTable?>(null);

    Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken);
}
