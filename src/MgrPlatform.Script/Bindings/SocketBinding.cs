using System.Net;
using System.Net.Sockets;
using System.Text;
using Jint;
using Jint.Native;
using Jint.Runtime;

namespace MgrPlatform.Script.Bindings;

/// <summary>A client's socket, Unix or TCP.</summary>
internal sealed class SocketBinding(ScriptRun run, Socket socket, Task connecting)
{
    private const long MaxWaiting = 64 << 20;

    private static readonly TimeSpan LeaveTime = TimeSpan.FromMilliseconds(800); // The protocol grants a second.

    private Task _sending = connecting;
    private long _waiting;

    public static void AddTo(NativeModule native) =>
        native.Function("connect", args => Connect(native, args[0].ToString(), (int)args[1].AsNumber(), args[2], args[3]));

    private static JsObject Connect(NativeModule native, string host, int port, JsValue connected, JsValue data)
    {
        var run = native.Run;
        EndPoint place = port == 0 ? new UnixDomainSocketEndPoint(host) : new DnsEndPoint(host, port);
        var socket = port == 0
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        var connecting = socket.ConnectAsync(place, run.Stopping).AsTask();
        var binding = new SocketBinding(run, socket, connecting);
        _ = ReadAsync();

        var handle = new NativeModule(run);
        handle.Action("write", args => binding.Send(
            args[0].IsString() ? Encoding.UTF8.GetBytes(args[0].ToString()) : NativeModule.Bytes(args[0]).ToArray(), args.At(1)));
        handle.Action("end", args => binding.Send(null, args[0]));
        handle.Function("waiting", _ => Interlocked.Read(ref binding._waiting));
        handle.Action("close", _ => socket.Dispose());
        return handle.Exports;

        async Task ReadAsync()
        {
            await native.PumpAsync(OpenAsync, data, run.Stopping);
            socket.Dispose();
            if (host == run.Options.Environment.GetValueOrDefault("MGRP_SOCKET"))
            {
                await Task.WhenAny(Task.Delay(LeaveTime, run.Stopping));
                run.Exit(); // A script in an endless loop would not notice that its manager has gone.
            }
        }

        async Task<Stream> OpenAsync()
        {
            await connecting;
            run.Loop.Post(() => connected.Call());
            return new NetworkStream(socket);
        }
    }

    /// <param name="bytes">Null to close the sending side.</param>
    private void Send(byte[]? bytes, JsValue done)
    {
        if (Interlocked.Read(ref _waiting) > MaxWaiting)
        {
            throw new IOException($"more than {MaxWaiting >> 20} MiB are queued on this socket; wait for earlier writes to finish");
        }

        Interlocked.Add(ref _waiting, bytes?.Length ?? 0);
        _sending = SendAsync(_sending, bytes, done);
    }

    private async Task SendAsync(Task before, byte[]? bytes, JsValue done)
    {
        try
        {
            await before;
            if (bytes is null)
            {
                socket.Shutdown(SocketShutdown.Send);
            }

            for (var rest = bytes.AsMemory(); !rest.IsEmpty;)
            {
                rest = rest[await socket.SendAsync(rest, run.Stopping)..];
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The read loop reports the error.
        }

        Interlocked.Add(ref _waiting, -(bytes?.Length ?? 0));
        if (!done.IsUndefined())
        {
            run.Loop.Post(() => done.Call());
        }
    }
}
