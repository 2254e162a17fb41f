using System.Collections.Concurrent;
using System.Diagnostics;

namespace MgrPlatform.TestKit.Processes;

/// <summary>Named child processes with a common log. Disposing kills them and their descendants, the newest first.</summary>
public sealed class ChildProcesses(int linesKept = 600) : IAsyncDisposable
{
    private readonly ConcurrentStack<(string Name, Process Process)> _started = new();

    public ProcessLog Log { get; } = new(linesKept);

    /// <summary>The process that was started last under this name.</summary>
    public Process this[string name] => _started.First(child => child.Name == name).Process;

    public Process Start(string name, ProcessStartInfo info) => Add(name, Log.Start(info, name));

    /// <summary>Takes ownership of a process whose output the caller reads.</summary>
    public Process Add(string name, Process process)
    {
        _started.Push((name, process));
        return process;
    }

    /// <summary>Sends SIGKILL to this process alone, and waits until it has exited.</summary>
    public Task KillAsync(string name)
    {
        this[name].Kill();
        return ExitCodeAsync(name);
    }

    /// <param name="signal">Such as <c>STOP</c>, <c>CONT</c> or <c>TERM</c>.</param>
    public async Task SignalAsync(string name, string signal)
    {
        var kill = new ProcessStartInfo("kill", [$"-{signal}", $"{this[name].Id}"]);
        if (this[name].HasExited || (await ToolRun.RunAsync(kill, CancellationToken.None)).ExitCode != 0)
        {
            throw new InvalidOperationException($"{name} exited with {await ExitCodeAsync(name)} before SIG{signal}:\n{Log}");
        }
    }

    public async Task<int> ExitCodeAsync(string name)
    {
        var process = this[name];
        await process.WaitForExitAsync().WaitAsync(Eventually.Limit);
        return process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        while (_started.TryPop(out var child))
        {
            using var process = child.Process;
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
                await process.WaitForExitAsync();
            }
        }
    }
}
