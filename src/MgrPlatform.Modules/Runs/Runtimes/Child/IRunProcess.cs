using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>A runner's own process, or its part of a shared one. Disposing waits until it is completely gone.</summary>
internal interface IRunProcess : IAsyncDisposable
{
    /// <summary>Null inside the host.</summary>
    int? Id { get; }

    /// <inheritdoc cref="IRunner.Processes"/>
    IReadOnlyList<int> Processes => [];

    /// <inheritdoc cref="IRunner.RefreshProcesses"/>
    void RefreshProcesses()
    {
    }

    /// <summary>Completes with a description of the exit.</summary>
    Task<string> Exited { get; }

    /// <summary>Completes when all of its output has been logged.</summary>
    Task Drained => Task.CompletedTask;

    ProcessUsage? Usage => null;

    /// <summary>The runner's connection, if its sandbox provides that instead of the run's listening socket.</summary>
    Task<Socket>? Connection => null;

    /// <summary>A process can exit with any code, so a code above 128 alone does not mean that it was killed.</summary>
    static string Describe(int code, int? signal = null) =>
        signal is null ? $"it exited with code {code}" : $"it was killed by signal {signal}";

    /// <summary>For a killed process, .NET reports 128 plus the signal's number as the code, and its own numbering in the signal.</summary>
    static string Describe(ProcessExitStatus status) => Describe(status.ExitCode, status.Signal is null ? null : status.ExitCode - 128);

    /// <param name="news">A launcher's event with <c>exit</c>, and with <c>signal</c> if the runner was killed.</param>
    static string Describe(JsonElement news) =>
        Describe(news.GetProperty("exit").GetInt32(), news.TryGetProperty("signal", out var signal) ? signal.GetInt32() : null);

    bool DumpStacks() => false;

    void Kill();
}
