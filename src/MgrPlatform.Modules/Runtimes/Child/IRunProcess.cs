using System.Net.Sockets;
using MgrPlatform.Modules.Processes;

namespace MgrPlatform.Modules.Runtimes.Child;

/// <summary>Where a runner lives: a process of its own, or its part of another one. Disposing waits until nothing of it is left.</summary>
internal interface IRunProcess : IAsyncDisposable
{
    /// <summary>Null inside the host.</summary>
    int? Id { get; }

    /// <summary>Completes with a sentence.</summary>
    Task<string> Exited { get; }

    /// <summary>All that it has printed is in the log.</summary>
    Task Drained => Task.CompletedTask;

    ProcessUsage? Usage => null;

    /// <summary>The runner's connection, if its sandbox provides that instead of the run's listening socket.</summary>
    Task<Socket>? Connection => null;

    static string Describe(int code) => code > 128 ? $"it was killed by signal {code - 128}" : $"it exited with code {code}";

    void DumpStacks()
    {
    }

    void Kill();
}
