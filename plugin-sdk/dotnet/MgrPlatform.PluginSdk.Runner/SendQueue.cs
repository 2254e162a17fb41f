using System.Buffers;
using System.Net.Sockets;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>
/// Sends whole messages in order. The first caller also sends the messages queued meanwhile, so an uncontended message needs no thread
/// switch. The queue is bounded: senders wait when the host does not read.
/// </summary>
internal sealed class SendQueue(Socket socket) : IThreadPoolWorkItem
{
    private const long MaxWaitingBytes = 64 * 1024 * 1024;

    /// <summary>Messages are copied into one write up to this size.</summary>
    private const int BatchBytes = 32 * 1024;

    private readonly object _gate = new();
    private readonly Queue<LineBuffer> _waiting = new();
    private long _waitingBytes;
    private bool _sending;
    private bool _isScheduled;

    /// <param name="message">It is disposed when it has been sent.</param>
    /// <param name="mayWait">
    /// It may wait for the work that is already in the thread pool's queue, which under load adds more messages. One write for all of them
    /// wakes the host only once.
    /// </param>
    public void Send(LineBuffer message, bool mayWait = false)
    {
        lock (_gate)
        {
            while (_sending && _waitingBytes > MaxWaitingBytes)
            {
                Monitor.Wait(_gate);
            }

            _waiting.Enqueue(message);
            _waitingBytes += message.Length;
            if (_sending || (mayWait && _waitingBytes < BatchBytes && TrySchedule()))
            {
                return;
            }

            _sending = true;
        }

        SendAll();
    }

    /// <summary>Waits until all that was given is with the kernel, or the limit is over.</summary>
    public void WaitUntilSent(TimeSpan limit)
    {
        var deadline = Environment.TickCount64 + (long)limit.TotalMilliseconds;
        lock (_gate)
        {
            while (_sending && deadline - Environment.TickCount64 is > 0 and var left)
            {
                Monitor.Wait(_gate, TimeSpan.FromMilliseconds(left));
            }
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        lock (_gate)
        {
            _isScheduled = false;
            if (_sending)
            {
                return;
            }

            _sending = true;
        }

        SendAll();
    }

    private bool TrySchedule()
    {
        if (!_isScheduled && ThreadPool.PendingWorkItemCount > 0)
        {
            _isScheduled = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        return _isScheduled;
    }

    private void SendAll()
    {
        while (TakeBatch() is { } batch)
        {
            try
            {
                for (var rest = batch.Written.Span; rest.Length > 0;)
                {
                    rest = rest[socket.Send(rest)..];
                }
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                // The host is gone: the reading thread sees it too, and ends the process.
            }
            finally
            {
                batch.Dispose();
            }
        }
    }

    /// <returns>Null if nothing waits, which ends this thread's turn to send.</returns>
    private LineBuffer? TakeBatch()
    {
        lock (_gate)
        {
            Monitor.PulseAll(_gate);
            if (!_waiting.TryDequeue(out var batch))
            {
                _sending = false;
                return null;
            }

            while (_waiting.TryPeek(out var next) && (long)batch.Length + next.Length <= BatchBytes)
            {
                batch.Write(next.Written.Span);
                _waiting.Dequeue().Dispose();
            }

            _waitingBytes -= batch.Length;
            return batch;
        }
    }
}
