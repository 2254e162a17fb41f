using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Numerics;
using System.Runtime.CompilerServices;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Messenger.Transport;

/// <summary>
/// Reads a socket into one buffer, on demand. The buffer exists only while it has content, starts small and grows with what the peer sends
/// at once, so many slow connections need little memory and a fast one needs few system calls. Only one read may be pending, and any thread
/// may cancel it.
/// </summary>
/// <param name="polling">Null lets the runtime wait for input.</param>
[SuppressMessage("Design", "CA1001", Justification = "A CancellationTokenSource without a timer has nothing to dispose of.")]
internal sealed class SocketReader(Socket socket, SocketPoller.Registration? polling) : PipeReader
{
    private const int FirstSize = 4 * 1024;

    // A backlog should wait in the kernel, which slows the sender: a manager that falls behind holds this much for every OSD.
    private const int MaxReadSize = 32 * 1024;

    // The pool would keep every size that the buffer has grown through, for each thread: 255 MiB after one message of 100 MiB.
    private const int MaxPooledSize = 4 * 1024 * 1024;

    private readonly Lock _gate = new();
    private CancellationTokenSource _pending = new();
    private byte[] _buffer = [];
    private int _start;
    private int _end;
    private int _size = FirstSize;
    private int _peak; // The largest _end since the buffer was last empty.
    private bool _isExamined = true;
    private bool _isEnded;
    private bool _isCancelled;
    private bool _wasFilled; // The last read filled the buffer, so more input is probably waiting.

    /// <summary>Lets new input wait for the poller's next batch. It has no effect without a poller.</summary>
    public bool IsBatched { get; set; }

    private ReadOnlySequence<byte> Unread => new(_buffer, _start, _end - _start);

    // A pending read lives until the peer's next report, so a new one for each report would survive into the oldest generation.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (TryRead(out var ready))
        {
            return ready;
        }

        CancellationToken pending;
        lock (_gate)
        {
            pending = _pending.Token;
        }

        try
        {
            var isEmpty = _start == _end;
            if (isEmpty)
            {
                Release();
            }

            if (polling is not null)
            {
                // The rest of a message or a backlog is read promptly, so batching delays input but does not limit its rate.
                await polling.WaitAsync(IsBatched && isEmpty && !_wasFilled);
            }
            else if (isEmpty)
            {
                await socket.ReceiveAsync(Memory<byte>.Empty, pending); // Waits for input without holding a buffer.
            }

            var read = await socket.ReceiveAsync(Room(), pending);
            _end += read;
            _isEnded = read == 0;
            _isExamined = false;
            _peak = Math.Max(_peak, _end);
            _wasFilled = _end == _buffer.Length;
            if (_wasFilled)
            {
                _size = Math.Min(_size * 4, MaxReadSize);
            }
        }
        catch (OperationCanceledException) when (pending.IsCancellationRequested)
        {
            lock (_gate)
            {
                _isCancelled = false;
            }

            return new ReadResult(Unread, isCanceled: true, _isEnded);
        }

        return new ReadResult(Unread, isCanceled: false, _isEnded);
    }

    public override bool TryRead(out ReadResult result)
    {
        lock (_gate)
        {
            if (_isCancelled || _isEnded || !_isExamined)
            {
                result = new ReadResult(Unread, _isCancelled, _isEnded);
                _isCancelled = false;
                return true;
            }
        }

        result = default;
        return false;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _isExamined = examined.GetInteger() >= _end;
        _start = consumed.GetInteger();
    }

    public override void CancelPendingRead()
    {
        CancellationTokenSource pending;
        lock (_gate)
        {
            _isCancelled = true;
            pending = _pending;
            _pending = new CancellationTokenSource();
        }

        pending.Cancel();
        polling?.Wake();
    }

    public override void Complete(Exception? exception = null)
    {
        _start = _end;
        Release();
        polling?.Dispose();
    }

    /// <summary>
    /// Returns the free space at the end of the buffer. If there is little, the unread bytes first move to the front or to a larger buffer.
    /// </summary>
    private Memory<byte> Room()
    {
        var unread = _end - _start;
        if (_buffer.Length == 0)
        {
            _buffer = BufferPool.Rent(_size);
        }
        else if (unread + (_size / 2) > _buffer.Length)
        {
            var length = Math.Max(unread * 2, unread + _size);
            var larger = length <= MaxPooledSize ? BufferPool.Rent(length) : GC.AllocateUninitializedArray<byte>(length);
            _buffer.AsSpan(_start, unread).CopyTo(larger);
            ReturnBuffer();
            _buffer = larger;
            (_start, _end) = (0, unread);
        }
        else if (_end + (_size / 2) > _buffer.Length)
        {
            _buffer.AsSpan(_start, unread).CopyTo(_buffer);
            (_start, _end) = (0, unread);
        }

        return _buffer.AsMemory(_end);
    }

    private void ReturnBuffer()
    {
        if (_buffer.Length <= MaxPooledSize)
        {
            BufferPool.Return(_buffer);
        }
    }

    private void Release()
    {
        if (_buffer.Length > 0)
        {
            // An OSD sends one large message and then small ones, and thousands of OSDs may wait for their handlers at once.
            _size = Math.Clamp((int)BitOperations.RoundUpToPowerOf2((uint)Math.Min(_peak, MaxReadSize) + 1), FirstSize, MaxReadSize);
            _peak = 0;
            ReturnBuffer();
            _buffer = [];
            _start = 0;
            _end = 0;
        }
    }
}
