using System.Buffers;
using System.Net;
using System.Net.Sockets;
using MgrPlatform.Linux;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>
/// The lower limit for the cost of reports: one thread that reads the same reports as a manager, in batches, and decrypts and verifies
/// their frames. It decodes no message and keeps nothing.
/// </summary>
internal sealed class BareReceiver : IDisposable
{
    public const string Step = "10 s of reports, read and verified only";
    private const uint DefaultStatsThreshold = 5;
    private const int ThreadCpuClock = 3;
    private static readonly TimeSpan BatchPause = TimeSpan.FromMilliseconds(100); // As in the manager.

    private readonly List<Connection> _connections = [];
    private readonly Epoll _epoll = new();

    private BareReceiver(int osds)
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        for (var osd = 0; osd < osds; osd++)
        {
            _connections.Add(new Connection(listener));
            Watch(osd);
        }
    }

    public static async Task MeasureAsync(OsdMap map, StepMeter meter)
    {
        var reports = new OsdReports(map);
        using var receiver = new BareReceiver(map.Client.MaxOsd);
        var round = 0;
        await ReceivePeriodAsync(); // Lets the JIT finish.
        await StepMeter.RepeatAsync(async () => meter.Add(new StepResult(Step) { CpuSeconds = await ReceivePeriodAsync() }));

        async Task<double> ReceivePeriodAsync()
        {
            const int MessagesPerReport = 2;
            var rounds = (int)(ManagerSteps.SteadyTime / OsdReports.Period);
            var frames = rounds * MessagesPerReport * map.Client.MaxOsd;
            var receiving = Task.Factory.StartNew(
                () => receiver.Receive(frames), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            for (var i = 0; i < rounds; i++)
            {
                await reports.SendRoundAsync(DefaultStatsThreshold, round++, (osd, message) => receiver._connections[osd].Send(message));
            }

            return await receiving.WaitAsync(ScaleCluster.Timeout);
        }
    }

    public void Dispose()
    {
        _connections.ForEach(static connection => connection.Dispose());
        _epoll.Dispose();
    }

    private void Watch(int osd)
    {
        if (!_epoll.TryWatchOnce(_connections[osd].Receiver.SafeHandle, osd))
        {
            throw new IOException("epoll_ctl failed");
        }
    }

    /// <returns>The CPU seconds that this thread needed for that many frames.</returns>
    private double Receive(int frames)
    {
        List<long> ready = [];
        var buffer = new byte[256 * 1024];
        var start = ProcessTree.ReadClock(ThreadCpuClock)!.Value;
        while (frames > 0)
        {
            ready.Clear();
            _epoll.Wait(ready);
            foreach (var osd in ready)
            {
                frames -= _connections[(int)osd].Receive(buffer);
                Watch((int)osd);
            }

            Thread.Sleep(BatchPause);
        }

        return ProcessTree.ReadClock(ThreadCpuClock)!.Value - start;
    }

    /// <summary>Both ends of one OSD's connection. They start with the same key instead of a handshake.</summary>
    private sealed class Connection : IDisposable
    {
        private readonly Socket _sender = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        private readonly FrameCipher _sendCipher = new(new byte[FrameCipher.KeySize], new byte[FrameCipher.NonceSize]);
        private readonly FrameCipher _receiveCipher = new(new byte[FrameCipher.KeySize], new byte[FrameCipher.NonceSize]);
        private readonly FrameEncoder _encoder = new();
        private readonly FrameDecoder _decoder = new(FrameLimits.Session);
        private byte[] _partialFrame = [];

        public Connection(Socket listener)
        {
            _sender.Connect(listener.LocalEndPoint!);
            Receiver = listener.Accept();
            _encoder.UseCipher(_sendCipher);
            _decoder.UseCipher(_receiveCipher);
        }

        public Socket Receiver { get; }

        public void Send(Message message)
        {
            var header = new MessageHeader(1, 0, (ushort)message.Kind.Type, MessageHeader.DefaultPriority, 1, 1, 0);
            var bytes = new WireWriter();
            _encoder.Write(bytes, new Frame(FrameTag.Message, WireWriter.Encode(header), MessageCodec.EncodeFront(message)));
            _sender.Send(bytes.Written);
        }

        /// <returns>The number of frames that one read has completed.</returns>
        public int Receive(byte[] buffer)
        {
            _partialFrame.CopyTo(buffer, 0);
            var length = _partialFrame.Length + Receiver.Receive(buffer.AsSpan(_partialFrame.Length));
            var input = new ReadOnlySequence<byte>(buffer, 0, length);
            var frames = 0;
            while (_decoder.TryRead(ref input, out var frame))
            {
                FrameMemory.Return(frame.Front);
                frames++;
            }

            _partialFrame = input.IsEmpty ? [] : input.ToArray();
            return frames;
        }

        public void Dispose()
        {
            _sender.Dispose();
            Receiver.Dispose();
            _sendCipher.Dispose();
            _receiveCipher.Dispose();
        }
    }
}
