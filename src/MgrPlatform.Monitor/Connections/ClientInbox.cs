using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Monitor.Events;

namespace MgrPlatform.Monitor.Connections;

/// <summary>
/// Client messages waiting for the loop. Clients are served round-robin, one message each, so a flooding client delays only itself. A
/// connection is not read while its queue is full, and none is read while the total limit is exceeded.
/// </summary>
/// <param name="messages">The maximum number of queued messages of all clients together.</param>
/// <param name="bytes">The maximum queued bytes of all clients together. An empty inbox accepts one message of any size.</param>
/// <param name="perClient">The maximum number of queued messages per client.</param>
/// <param name="wake">Called outside the lock, once for each time that the inbox stops being empty. It may run the loop.</param>
internal sealed class ClientInbox(int messages, long bytes, int perClient, Action wake)
{
    private readonly Lock _gate = new();
    private readonly Queue<ClientLane> _roundRobin = [];
    private readonly Queue<ClientLane> _blocked = [];
    private int _count;
    private long _bytes;
    private bool _isClosed;
    private bool _isWakeDue;

    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _count == 0;
            }
        }
    }

    /// <summary>
    /// Queues an input, and waits for space if necessary. Only one call per lane may be pending. A closed inbox discards the input.
    /// The caller must call <see cref="Wake"/> after the last of the inputs that it has.
    /// </summary>
    public async ValueTask PostAsync(ClientLane lane, MonitorInput input, int size)
    {
        while (true)
        {
            Task room;
            lock (_gate)
            {
                if (_isClosed)
                {
                    return;
                }

                var fits = Fits(size);
                if (fits && lane.Waiting.Count < perClient)
                {
                    Add(lane, input, size);
                    return;
                }

                lane.SpaceAvailable ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                room = lane.SpaceAvailable.Task;
                if (!fits && !lane.IsBlocked)
                {
                    lane.IsBlocked = true;
                    _blocked.Enqueue(lane);
                }
            }

            Wake();
            await room;
        }
    }

    /// <summary>Queues an input regardless of the limits. It is used for a client's connect and disconnect events.</summary>
    public void Post(ClientLane lane, MonitorInput input)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            Add(lane, input, size: 0);
        }

        Wake();
    }

    /// <summary>
    /// Wakes the loop for the queued inputs. The loop may run and sync on the caller's thread, which reads nothing meanwhile. Waking it
    /// for each message would therefore give each of a client's parallel writes its own commit.
    /// </summary>
    public void Wake()
    {
        if (Interlocked.Exchange(ref _isWakeDue, false))
        {
            wake();
        }
    }

    public bool TryTake([NotNullWhen(true)] out MonitorInput? input)
    {
        lock (_gate)
        {
            if (!_roundRobin.TryDequeue(out var lane))
            {
                input = null;
                return false;
            }

            (input, var size) = lane.Waiting.Dequeue();
            _count--;
            _bytes -= size;
            if (lane.Waiting.Count > 0)
            {
                _roundRobin.Enqueue(lane);
            }

            if (!lane.IsBlocked && lane.Waiting.Count <= perClient / 2)
            {
                Release(lane);
            }

            ReleaseBlocked();
            return true;
        }
    }

    /// <summary>Called when the loop has stopped. Releases all waiting connections and discards the queued inputs.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            foreach (var lane in _roundRobin.Concat(_blocked))
            {
                Release(lane);
            }

            _roundRobin.Clear();
            _blocked.Clear();
            _count = 0;
        }
    }

    private static void Release(ClientLane lane)
    {
        lane.SpaceAvailable?.SetResult();
        lane.SpaceAvailable = null;
    }

    private bool Fits(int size) => _count == 0 || (_count < messages && _bytes + size <= bytes);

    private void Add(ClientLane lane, MonitorInput input, int size)
    {
        lane.Waiting.Enqueue((input, size));
        _count++;
        _bytes += size;
        if (lane.Waiting.Count == 1)
        {
            _roundRobin.Enqueue(lane);
        }

        if (_count == 1)
        {
            Volatile.Write(ref _isWakeDue, true);
        }
    }

    /// <summary>Wakes one waiting connection per free slot. A connection whose message still does not fit waits again.</summary>
    private void ReleaseBlocked()
    {
        for (var slots = messages - _count; slots > 0 && _bytes <= bytes / 2 && _blocked.TryDequeue(out var lane); slots--)
        {
            lane.IsBlocked = false;
            Release(lane);
        }
    }
}
