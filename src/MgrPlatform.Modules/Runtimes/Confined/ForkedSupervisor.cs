using System.Net.Sockets;
using System.Runtime.InteropServices;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Sandbox;
using MgrPlatform.Modules.Sandbox.Kernel;

namespace MgrPlatform.Modules.Runtimes.Confined;

/// <summary>Receives the seccomp listener that a forked Python runner sends before it loads the module, and handles its calls.</summary>
internal sealed class ForkedSupervisor : IDisposable
{
    private const int StackSize = 256 * 1024;
    private const int SocketLevel = 1, Rights = 1, DoNotWait = 0x40, ReceiveCloseOnExec = 0x40000000;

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
            if (ReceiveListener() is { } listener)
            {
                new Thread(() => Supervise(listener), StackSize) { IsBackground = true, Name = "mgrp-sandbox" }.UnsafeStart();
            }
        }
    }

    private unsafe int? ReceiveListener()
    {
        var control = default(ControlMessage);
        var header = new MessageHeader { Control = (nint)(&control), ControlLength = sizeof(ControlMessage) };
        var result = Libc.Call(SystemCall.RecvMsg, _socket.Handle, (nint)(&header), DoNotWait | ReceiveCloseOnExec);
        return result >= 0 && control is { Level: SocketLevel, Type: Rights } ? control.Descriptor : null;
    }

    /// <summary>Returns when no process uses the filter any more.</summary>
    private unsafe void Supervise(int listener)
    {
        using var supervisor = new CallSupervisor(mayConnect: false, _metadata) { Listener = listener };
        while (true)
        {
            var entry = new Libc.PollEntry(listener);
            _ = Libc.Poll(&entry, 1, -1);
            if ((entry.Events & Libc.Readable) != 0)
            {
                supervisor.HandleCall();
            }
            else if ((entry.Events & Libc.HungUp) != 0)
            {
                return;
            }
        }
    }

    /// <summary><c>struct msghdr</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 56)]
    private struct MessageHeader
    {
        [FieldOffset(32)]
        public nint Control;

        [FieldOffset(40)]
        public nint ControlLength;
    }

    /// <summary><c>struct cmsghdr</c> with one descriptor.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 20)]
    private struct ControlMessage
    {
        [FieldOffset(8)]
        public int Level;

        [FieldOffset(12)]
        public int Type;

        [FieldOffset(16)]
        public int Descriptor;
    }
}
