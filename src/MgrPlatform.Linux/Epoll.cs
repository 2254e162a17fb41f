using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>Waits until any of many descriptors can be read. Thread-safe, except that only one thread may wait.</summary>
public sealed class Epoll : IDisposable
{
    /// <summary>The most descriptors that one wait reports.</summary>
    public const int BatchSize = 1024;

    private const int Add = 1; // EPOLL_CTL_ADD
    private const int Modify = 3; // EPOLL_CTL_MOD
    private const uint ReadableOnce = 1 | (1 << 30); // EPOLLIN | EPOLLONESHOT

    // struct epoll_event has 32 bits of flags and a 64-bit token. It is packed only on x86-64.
    private static readonly int TokenOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? sizeof(uint) : sizeof(long);
    private static readonly int EventSize = TokenOffset + sizeof(long);

    private readonly SafeFileHandle _epoll;
    private readonly byte[] _events = new byte[BatchSize * EventSize];

    /// <exception cref="IOException">The process or the system has too many open files.</exception>
    public Epoll()
    {
        var descriptor = Libc.CreateEpoll(Libc.CloseOnExec);
        if (descriptor < 0)
        {
            throw new IOException($"epoll_create1 failed: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        _epoll = new SafeFileHandle(descriptor, ownsHandle: true);
    }

    /// <summary>Makes a wait report the token once, when the descriptor has input, an end of input or an error.</summary>
    /// <returns>False if the kernel cannot watch more descriptors.</returns>
    public bool TryWatchOnce(SafeHandle descriptor, long token)
    {
        Span<byte> wanted = stackalloc byte[EventSize];
        MemoryMarshal.Write(wanted, ReadableOnce);
        MemoryMarshal.Write(wanted[TokenOffset..], token);
        return Libc.ControlEpoll(_epoll, Modify, descriptor, wanted) == 0 || Libc.ControlEpoll(_epoll, Add, descriptor, wanted) == 0;
    }

    /// <summary>Blocks until a watched descriptor is ready or a signal arrives, and appends the tokens of those that are ready.</summary>
    public void Wait(List<long> tokens)
    {
        var count = Libc.WaitForEpoll(_epoll, _events, BatchSize, milliseconds: -1);
        for (var i = 0; i < count; i++)
        {
            tokens.Add(MemoryMarshal.Read<long>(_events.AsSpan((i * EventSize) + TokenOffset)));
        }
    }

    public void Dispose() => _epoll.Dispose();
}
