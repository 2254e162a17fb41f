using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>
/// Limits how many of a runner's requests are handled at a time, and starts the others in the order of their arrival. Each method has its
/// own lane, so that slow commands do not delay a read. Thread-safe.
/// </summary>
internal sealed class RequestQueue(RpcLimits limits)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Lane> _lanes = new(StringComparer.Ordinal);
    private readonly ByteBudget _bytes = new(limits.BufferBytes);
    private int _count;
    private bool _isClosed;

    /// <param name="length">The size of the request, which stays in memory until it has finished.</param>
    /// <param name="start">Handles the request, and must call its argument exactly once when the response has been sent.</param>
    /// <returns>Why the request is refused; null if it has started or waits.</returns>
    public string? Add(string method, int length, Action<Action> start)
    {
        var request = new Request(length > Outbox.ShortBytes ? length : 0, start);
        Lane? lane;
        lock (_lock)
        {
            if (_count >= limits.Requests)
            {
                return $"more than {limits.Requests} calls are in progress; wait for their results before you make more";
            }

            if (request.Length > 0 && !_bytes.TryTake(request.Length))
            {
                return $"calls with {_bytes.Used >> 20} MiB of arguments are in progress; wait for their results before you make more";
            }

            _count++;
            if (!_lanes.TryGetValue(method, out lane))
            {
                var isForwarded = method is "send_command" or "remote" or "call_route";
                _lanes[method] = lane = new Lane(method, isForwarded ? limits.ForwardedRequestsInFlight : limits.RequestsInFlight);
            }

            if (lane.IsStarting || lane.Running >= lane.Width)
            {
                lane.Waiting.Enqueue(request);
                return null;
            }

            lane.Running++;
        }

        Start(lane, request);
        return null;
    }

    /// <summary>Drops the requests that wait, because their responses cannot be sent.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }
    }

    private void Start(Lane lane, Request request) => request.Start(() => Finish(lane, request.Length));

    private void Finish(Lane lane, int length)
    {
        lock (_lock)
        {
            _count--;
            _bytes.Release(length);
            lane.Running--;
            if (lane.IsStarting)
            {
                return;
            }

            if (lane.Waiting.Count == 0)
            {
                RemoveIfIdle(lane);
                return;
            }

            lane.IsStarting = true;
        }

        // Not on this thread, which may be sending another message and hold that sender's locks.
        _ = Task.Run(() => StartWaiting(lane));
    }

    /// <summary>Only one thread at a time starts a lane's requests, which keeps them in order.</summary>
    private void StartWaiting(Lane lane)
    {
        while (true)
        {
            Request next;
            lock (_lock)
            {
                if (_isClosed || lane.Running >= lane.Width || !lane.Waiting.TryDequeue(out next))
                {
                    lane.IsStarting = false;
                    RemoveIfIdle(lane);
                    return;
                }

                lane.Running++;
            }

            Start(lane, next);
        }
    }

    // The runner chooses the names, so unused lanes must not accumulate.
    private void RemoveIfIdle(Lane lane)
    {
        if (lane.Running == 0 && lane.Waiting.Count == 0)
        {
            _lanes.Remove(lane.Method);
        }
    }

    private readonly record struct Request(int Length, Action<Action> Start);

    private sealed class Lane(string method, int width)
    {
        public string Method => method;

        public int Width => width;

        public Queue<Request> Waiting { get; } = new();

        public int Running { get; set; }

        /// <summary>A thread is starting the requests that wait, and a new one must not overtake them.</summary>
        public bool IsStarting { get; set; }
    }
}
