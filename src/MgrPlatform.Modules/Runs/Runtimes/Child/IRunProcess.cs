using System.Net.Sockets;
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

    static string Describe(int code) => code > 128 ? $"it was killed by signal {code - 128}" : $"it exited with code {code}";

    bool DumpStacks() => false;

    void Kill();
}
