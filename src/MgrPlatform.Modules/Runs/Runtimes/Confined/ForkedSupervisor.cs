using System.Net.Sockets;
using MgrPlatform.Linux;
using MgrPlatform.Linux.Sandbox;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Runs.Runtimes.Confined;

/// <summary>Receives the seccomp listener that a forked Python runner sends before it loads the module, and handles its calls.</summary>
internal sealed class ForkedSupervisor : IDisposable
{
    private const int StackSize = 256 * 1024;

    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly MetadataBroker _metadata;

    private ForkedSupervisor(MetadataBroker metadata) => _metadata = metadata;

    /// <summary>Null if the runner's filter passes no call to the manager.</summary>
    public static string? SocketOf(Confinement confinement) =>
        confinement.Kernel.CanSuperviseMetadata ? Path.Combine(confinement.RunDirectory, "n") : null;

    /// <summary>Forks a runner, and supervises it from then on.</summary>
    public static async Task<IRunProcess?> ForkAsync(Confinement confinement, Func<Task<IRunProcess?>> fork)
    {
        if (SocketOf(confinement) is not { } path)
        {
            return await fork();
        }

        var supervisor = new ForkedSupervisor(confinement.Metadata);
        IRunProcess? process = null;
        try
        {
            supervisor._socket.Bind(new UnixDomainSocketEndPoint(path));
            return process = await fork();
        }
        finally
        {
            _ = supervisor.AwaitListenerAsync(process?.Exited);
        }
    }

    public void Dispose() => _socket.Dispose();

    /// <param name="exited">Null if no runner was started.</param>
    private async Task AwaitListenerAsync(Task? exited)
    {
        using (this)
        {
            if (exited is null)
            {
                return;
            }

            using var cancellation = new CancellationTokenSource();
            await Task.WhenAny(exited, _socket.ReceiveAsync(new byte[1].AsMemory(), SocketFlags.Peek, cancellation.Token).AsTask());
            await cancellation.CancelAsync();
            if (DescriptorPassing.TryReceive(_socket) is { } listener)
            {
                new Thread(() => Supervise(listener), StackSize) { IsBackground = true, Name = "mgrp-sandbox" }.UnsafeStart();
            }
        }
    }

    private void Supervise(int listener)
    {
        using var supervisor = new CallSupervisor(mayConnect: false, _metadata) { Listener = listener };
        SupervisorLoop.RunUntilUnused(supervisor);
    }
}
