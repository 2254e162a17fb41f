using System.Text.Json;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes;

/// <summary>
/// One run of a module's code: a child process, or a load context inside the host. Speaks the runner protocol's section 3.
/// </summary>
public interface IRunner : IAsyncDisposable
{
    /// <summary>The child's process id, or null when the module runs inside the host.</summary>
    int? ProcessId { get; }

    /// <summary>The process that runs the module's code, and then those that it has started. Empty if they are not known.</summary>
    IReadOnlyList<int> Processes => [];

    /// <summary><c>node</c>, <c>jint</c>, <c>python</c>, <c>python.net</c>, <c>dotnet</c>; empty for any other program.</summary>
    string Engine => "";

    /// <summary>Whether it runs in mgrp-shared, where all modules share one memory limit.</summary>
    bool IsShared => false;

    /// <summary>Its memory and processes are limited, which they are only with <c>child</c> isolation.</summary>
    bool HasOwnLimits => !IsShared;

    /// <summary>Whether it can receive a message that is longer than a line.</summary>
    bool TakesLargeMessages => true;

    /// <summary>Whether it can send one.</summary>
    bool SendsLargeMessages => true;

    /// <summary>Null if its runtime has no limit that was derived from <c>memory_mib</c>.</summary>
    internal HeapLimit? Heap => null;

    /// <summary>Its sandbox; null when it is unconfined.</summary>
    Confinement? Confinement => null;

    /// <summary>Whether the run ended because of another module's fault.</summary>
    bool IsBlameless => false;

    /// <summary>Null when the usage cannot be measured.</summary>
    ProcessUsage? Usage => null;

    /// <summary>Null if the run has no connection for profiles. <see cref="ProfileRules"/> decides whether it may be used.</summary>
    internal RunSampler? Sampler => null;

    /// <summary>Completes with the reason when the run has ended, for any cause.</summary>
    Task<string> Ended { get; }

    /// <summary>
    /// Sends a request. The reply fails with a ModuleCallException if the module refused or failed, or with an <see
    /// cref="RpcException"/> if the run ended first.
    /// </summary>
    RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters);

    /// <summary>Sends a request with a body, which can be a stream only if the runner <see cref="TakesStreams"/>.</summary>
    internal RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters, MessageBody body) =>
        Begin(method, JsonBodies.Add(writeParameters, body));

    bool TakesStreams => false;

    /// <summary>It keeps the module's concurrency by itself, and supports <c>start_within_ms</c>.</summary>
    bool QueuesRoutes => false;

    /// <summary>Updates <see cref="Processes"/>, which otherwise lacks those that were started since the last measurement.</summary>
    internal void RefreshProcesses()
    {
    }

    /// <inheritdoc cref="MessageFiles.PollLeftovers"/>
    internal long? PollLeftoverMessages(ProcessUsage? usage, TimeSpan now) => null;

    /// <summary>Sends a notification of the protocol; never waits.</summary>
    void Notify(string method, Action<Utf8JsonWriter> writeParameters);

    /// <summary>Signals the run to print its threads' stacks to stderr; false where that is not possible.</summary>
    bool DumpStacks() => false;

    /// <summary>
    /// Ends the run at once, with everything that it started. <see cref="Ended"/> completes with <paramref name="reason"/>.
    /// </summary>
    void Kill(string reason);
}
