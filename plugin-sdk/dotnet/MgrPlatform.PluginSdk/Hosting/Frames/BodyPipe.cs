using System.Buffers;
using System.Threading.Channels;

namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>
/// One streamed body between its writer and its reader, each of which is a module's code or a connection. The writer needs the reader's
/// credit, so a pipe between two connections passes that credit on, and holds no data itself. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // The token source has no timer, and either side may still use it.
internal sealed class BodyPipe
#pragma warning restore CA1001
{
    public const int MaxPartBytes = 256 << 10;
    public const int WindowBytes = 1 << 20;

    // It limits the number of parts in transit, however small they are.
    private const int MinCost = 16 << 10;

    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _aborted = new();

    // The credit bounds it. The writer's thread passes a part on to a connection, because a switch of threads would cost more.
    private readonly Channel<LineBuffer> _parts =
        Channel.CreateUnbounded<LineBuffer>(new() { SingleReader = true, AllowSynchronousContinuations = true });

    private TaskCompletionSource? _credited;
    private volatile ModuleCallException? _failure;
    private int _credit;
    private long _progress;

    /// <summary>Completes when the reader has reached the end, or when the stream is aborted.</summary>
    public Task Ended => _ended.Task;

    public CancellationToken Aborted => _aborted.Token;

    /// <summary>Why it was aborted. The errno is ECANCELED if its reader wanted no more.</summary>
    public ModuleCallException? Failure => _failure;

    /// <summary>Changes with each part and each credit.</summary>
    public long Progress => Volatile.Read(ref _progress);

    public bool IsWaitingForReader => Volatile.Read(ref _credit) < MaxPartBytes;

    /// <summary>The bytes of a file that the host wants. It is set before the first credit.</summary>
    public (long Offset, long Length)? Range { get; set; }

    /// <summary>Set if the writer is a connection, which must pass the credit on.</summary>
    public Action<int>? OnCredit { get; set; }

    /// <summary>Gets each part before the reader does, and then nothing for the end. It aborts the stream by throwing.</summary>
    public Action<ReadOnlyMemory<byte>>? Check { get; set; }

    public static int CostOf(int length) => Math.Max(length, MinCost);

    /// <summary>A part has room for its frame's header, so that a connection can send it without a copy.</summary>
    public static ReadOnlyMemory<byte> DataOf(LineBuffer part) => part.Written[FrameHeader.Bytes..];

    /// <returns>False if the credit does not cover it.</returns>
    public bool TryWrite(ReadOnlySequence<byte> data)
    {
        var length = (int)data.Length;
        lock (_lock)
        {
            if (CostOf(length) > _credit)
            {
                return false;
            }

            _credit -= CostOf(length);
            _progress++;
        }

        var part = FrameHeader.Reserve(length);
        data.CopyTo(part.GetSpan(length));
        part.Advance(length);
        if (!_parts.Writer.TryWrite(part))
        {
            part.Dispose();
        }

        return true;
    }

    /// <exception cref="ModuleCallException">The stream was aborted.</exception>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        while (!data.IsEmpty)
        {
            var length = Math.Min(data.Length, MaxPartBytes);
            await WaitForCreditAsync(length, cancellationToken).ConfigureAwait(false);
            data = TryWrite(new ReadOnlySequence<byte>(data[..length])) ? data[length..] : data;
        }
    }

    /// <summary>Reads nothing before the first credit. Data that is available together is sent together, and none is held back.</summary>
    /// <exception cref="ModuleCallException">The stream was aborted.</exception>
    public async Task CopyFromAsync(Stream source, long maxLength, CancellationToken cancellationToken)
    {
        await WaitForCreditAsync(1, cancellationToken).ConfigureAwait(false);
        using var memory = new LineBuffer(MaxPartBytes);
        var buffer = memory.GetMemory(MaxPartBytes)[..MaxPartBytes];
        var (start, end, read) = (0, 0, 1);
        for (var left = maxLength; left > 0 && read > 0; left -= read)
        {
            var reading = source.ReadAsync(buffer.Slice(end, (int)Math.Min(MaxPartBytes - end, left)), cancellationToken).AsTask();
            try
            {
                if (!reading.IsCompleted)
                {
                    await FlushAsync().ConfigureAwait(false);
                }
            }
            finally
            {
                read = await reading.ConfigureAwait(false); // The buffer must not return to the pool before this read is over.
            }

            if ((end += read) == MaxPartBytes)
            {
                await FlushAsync().ConfigureAwait(false);
                (start, end) = (0, 0);
            }
        }

        await FlushAsync().ConfigureAwait(false);

        ValueTask FlushAsync() => WriteAsync(buffer[start..(start = end)], cancellationToken);
    }

    /// <exception cref="ModuleCallException">The stream was aborted.</exception>
    public async ValueTask WaitForCreditAsync(int length, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task credited;
            lock (_lock)
            {
                ThrowIfAborted();
                if (CostOf(length) <= _credit)
                {
                    return;
                }

                credited = (_credited ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            await credited.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The writer has written the whole body.</summary>
    public void Complete() => _parts.Writer.TryComplete();

    /// <summary>It may continue on the writer's thread. The caller disposes the part.</summary>
    /// <returns>Null at the end.</returns>
    /// <exception cref="ModuleCallException">The stream was aborted.</exception>
    public async Task<LineBuffer?> ReadAsync()
    {
        await _parts.Reader.WaitToReadAsync().ConfigureAwait(false);
        _parts.Reader.TryRead(out var part);
        try
        {
            ThrowIfAborted();
            Check?.Invoke(part is null ? default : DataOf(part));
        }
        catch (ModuleCallException refused)
        {
            Abort(refused);
        }

        lock (_lock)
        {
            ThrowIfAborted();
            if (part is null)
            {
                _ended.TrySetResult();
            }
        }

        return part;
    }

    /// <returns>False if the credit would exceed the window.</returns>
    public bool TryAddCredit(int bytes)
    {
        lock (_lock)
        {
            if (bytes <= 0 || bytes > WindowBytes - _credit)
            {
                return false;
            }

            _credit += bytes;
            _progress++;
            WakeWriter();
        }

        OnCredit?.Invoke(bytes);
        return true;
    }

    /// <summary>Fails both sides, unless the stream is over.</summary>
    public void Abort(ModuleCallException reason)
    {
        lock (_lock)
        {
            if (_ended.Task.IsCompleted)
            {
                return;
            }

            _failure = reason;
            _ended.SetResult();
            WakeWriter();
        }

        _ = _aborted.CancelAsync();
        Complete();
    }

    public void Cancel(string reason = "the receiver has closed the stream") => Abort(new ModuleCallException(-ErrorCode.Canceled, reason));

    private void WakeWriter()
    {
        _credited?.SetResult();
        _credited = null;
    }

    private void ThrowIfAborted()
    {
        if (_failure is { } failure)
        {
            throw new ModuleCallException(failure.Errno, failure.Message, failure.Traceback);
        }
    }
}
