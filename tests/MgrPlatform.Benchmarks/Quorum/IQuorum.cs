using MgrPlatform.Benchmarks.Scale;

namespace MgrPlatform.Benchmarks.Quorum;

/// <summary>Three servers that agree on what is written. Their stores are on the same disk.</summary>
internal interface IQuorum : IAsyncDisposable
{
    const int Count = 3;

    string Title { get; }

    ProcessTree Processes { get; }

    /// <returns>The index of the leader.</returns>
    Task<int> LeaderAsync();

    Task<IWriter> ConnectAsync(int server);
}
