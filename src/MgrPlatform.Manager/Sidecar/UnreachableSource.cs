using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>A cluster to which <c>mgrp run</c> could not connect. Only the probe of its monitors is known.</summary>
internal sealed class UnreachableSource(QuorumProbe probe, ClusterView view) : IClusterSource
{
    private readonly MonitorProbeDocument _document = new(view.State, _ => Task.FromResult(probe));

    public string StaleReason => "the monitors are unreachable";

    public Task Running => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public bool Has(string document) => document is DocumentNames.MonitorProbe or "data_source";

    public Task PrepareAsync(string name, CancellationToken cancellationToken) => Has(name)
        ? _document.PrepareAsync(name, cancellationToken)
        : Task.FromException(new PluginSdk.ModuleCallException(-Errno.NotConnected, StaleReason));

    public Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        Task.FromResult(CommandResult.Failure(Errno.NotConnected, StaleReason));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
