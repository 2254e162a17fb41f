using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>
/// Decides the system calls that a seccomp filter cannot, because it is installed before the process exists: the start of that process,
/// and on older kernels its signals and its one Unix socket. It decides these by numbers alone, because another thread could
/// change the caller's memory after a check. It passes changes of file metadata to the broker. One thread uses it.
/// </summary>
/// <param name="mayConnect">The sandbox allows outgoing network connections.</param>
public sealed unsafe class CallSupervisor(bool mayConnect, MetadataBroker metadata) : IDisposable
{
    private const uint Receive = 0xC0502100, Send = 0xC0182101, AddDescriptor = 0x40182103, CheckId = 0x40082102;
    private const int NotPermitted = 1, NoSuchProcess = 3, AccessDenied = 13;
    private const int UnixFamily = 1, StreamType = 1, SetStatusFlags = 4;
    private const int MaxSockets = 32;

    private readonly SocketCandidates _candidates = new();
    private readonly HashSet<int> _handedOut = [];
    private int _sockets;

    /// <summary>The filter's notification descriptor; -1 until the filter is installed.</summary>
    public int Listener { get; set; } = -1;

    /// <summary>The runner's PID, which is also its session and group; 0 while only the manager's own code has run.</summary>
    public int Leader { get; set; }

    /// <summary>The manager's end of the socket on which the runner speaks first.</summary>
    public Task<Socket> Connection => _candidates.Chosen;

    /// <summary>Handles one call. The listener must be readable.</summary>
    internal void HandleCall()
    {
        var call = default(Notification);
        if (Libc.Call(SystemCall.Ioctl, Listener, unchecked((nint)Receive), (nint)(&call)) < 0)
        {
            return; // The caller was interrupted or killed.
        }

        var verdict = Decide(&call);
        verdict.Id = call.Id;
        _ = Libc.Call(SystemCall.Ioctl, Listener, unchecked((nint)Send), (nint)(&verdict));
    }

    /// <summary>From now on, the kernel fails every supervised call.</summary>
    public void Dispose()
    {
        if (Listener >= 0)
        {
            Libc.Close(Listener);
            Listener = -1;
        }
    }

    private Verdict Decide(Notification* call)
    {
        if (MetadataCall.Find(call->Number) is { } change)
        {
            var callId = call->Id;
            var caller = new CallingThread(call->ThreadId, () => IsWaiting(callId));
            var errno = metadata.Perform(change, caller, new ReadOnlySpan<ulong>(call->Arguments, 6));
            return errno == 0 ? Verdict.Return(0) : Verdict.Fail(errno);
        }

        var first = (int)call->Arguments[0];
        if (call->Number == SystemCall.Socket.Number)
        {
            return HandOutSocket(call->Id, type: (int)call->Arguments[1]);
        }

        if (call->Number == SystemCall.Connect.Number)
        {
            return DecideConnect(first);
        }

        if (IsSignal(call->Number))
        {
            return DecideSignal(first);
        }

        return Leader == 0 ? Verdict.Continue : Verdict.Fail(NotPermitted);
    }

    private bool IsWaiting(ulong callId) => Libc.Call(SystemCall.Ioctl, Listener, (nint)CheckId, (nint)(&callId)) == 0;

    private static bool IsSignal(int number) => number == SystemCall.Kill.Number || number == SystemCall.Tkill.Number
        || number == SystemCall.Tgkill.Number || number == SystemCall.RtSigQueueInfo.Number || number == SystemCall.RtTgSigQueueInfo.Number;

    private Verdict DecideConnect(int descriptor)
    {
        if (_handedOut.Remove(descriptor) && !Connection.IsCompleted)
        {
            return Verdict.Return(0);
        }

        return mayConnect ? Verdict.Continue : Verdict.Fail(AccessDenied);
    }

    private Verdict DecideSignal(int target)
    {
        var session = target > 0 ? Libc.SessionOf(target) : unchecked(-target);
        return session == Leader ? Verdict.Continue : Verdict.Fail(session < 0 ? NoSuchProcess : NotPermitted);
    }

    /// <summary>
    /// Gives the caller one end of a socket pair instead of a new socket, and later reports that its <c>connect</c> succeeded. So the
    /// module never has a Unix socket that it could connect to anything else, and its runner needs no change.
    /// </summary>
    private Verdict HandOutSocket(ulong callId, int type)
    {
        var pair = stackalloc int[2];
        if (Connection.IsCompleted || ++_sockets > MaxSockets
            || Libc.Call(SystemCall.SocketPair, UnixFamily, StreamType | Libc.CloseOnExec, 0, (nint)pair) < 0)
        {
            return Verdict.Fail(AccessDenied);
        }

        _ = Libc.Call(SystemCall.Fcntl, pair[1], SetStatusFlags, type & Libc.NonBlocking);
        var request = new DescriptorRequest { Id = callId, Source = pair[1], NewFlags = type & Libc.CloseOnExec };
        var descriptor = (int)Libc.Call(SystemCall.Ioctl, Listener, (nint)AddDescriptor, (nint)(&request));
        Libc.Close(pair[1]);
        _candidates.Add(new Socket(new SafeSocketHandle(pair[0], ownsHandle: true)));
        if (descriptor < 0)
        {
            return Verdict.Fail(AccessDenied);
        }

        _handedOut.Add(descriptor);
        return Verdict.Return(descriptor);
    }

    /// <summary><c>struct seccomp_notif</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 80)]
    private struct Notification
    {
        [FieldOffset(0)]
        public ulong Id;

        [FieldOffset(8)]
        public int ThreadId;

        [FieldOffset(16)]
        public int Number;

        [FieldOffset(32)]
        public fixed ulong Arguments[6];
    }

    /// <summary><c>struct seccomp_notif_resp</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Verdict
    {
        public ulong Id;
        public long Value;
        public int Error;
        public uint Flags;

        public static Verdict Continue => new() { Flags = 1 };

        public static Verdict Return(int value) => new() { Value = value };

        public static Verdict Fail(int errno) => new() { Error = -errno };
    }

    /// <summary><c>struct seccomp_notif_addfd</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 24)]
    private struct DescriptorRequest
    {
        [FieldOffset(0)]
        public ulong Id;

        [FieldOffset(12)]
        public int Source;

        [FieldOffset(20)]
        public int NewFlags;
    }
}
