using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using MgrPlatform.Linux;
using MgrPlatform.Messenger.Connections;

namespace MgrPlatform.Messenger.Transport;

/// <summary>
/// Waits for input on sockets, either promptly or in batches. The runtime's own poller wakes two threads for every message, which costs
/// more than reading it. A batch shares these wake-ups between all sockets that received input during a pause.
/// </summary>
/// <remarks>
/// The runtime polls a socket from its first operation that has to wait until it is closed. A socket that may later be read in batches must
/// therefore wait here from the start. There is one poller for the life of the process. Thread-safe.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "It lives as long as the process.")]
internal sealed class SocketPoller
{
    private static readonly TimeSpan BatchPause = TimeSpan.FromMilliseconds(100);
    private static readonly Lock SharedLock = new();
    private static SocketPoller? _shared;

    private readonly Epoll _prompt = new();
    private readonly Epoll _batched = new();
    private readonly ConcurrentDictionary<long, AsyncSignal> _signals = new();
    private long _lastToken;

    private SocketPoller()
    {
        new Thread(() => Poll(_prompt, TimeSpan.Zero)) { IsBackground = true, Name = "Prompt sockets" }.UnsafeStart();
        new Thread(() => Poll(_batched, BatchPause)) { IsBackground = true, Name = "Batched sockets" }.UnsafeStart();
    }

    /// <exception cref="IOException">There are too many open files. The next call tries again.</exception>
    public static SocketPoller Shared
    {
        get
        {
            lock (SharedLock)
            {
                return _shared ??= new SocketPoller();
            }
        }
    }

    /// <summary>The caller must dispose of the result when it stops reading.</summary>
    public Registration Register(Socket socket) => new(this, socket);

    private void Poll(Epoll epoll, TimeSpan pause)
    {
        List<long> tokens = [];
        while (true)
        {
            tokens.Clear();
            epoll.Wait(tokens);
            foreach (var token in tokens)
            {
                _signals.GetValueOrDefault(token)?.Set(); // The reader continues on the thread pool, so it cannot delay the others.
            }

            if (pause > TimeSpan.Zero && tokens.Count < Epoll.BatchSize)
            {
                Thread.Sleep(pause);
            }
        }
    }

    /// <summary>One socket's reader.</summary>
    public sealed class Registration : IDisposable
    {
        private readonly AsyncSignal _signal = new();
        private readonly SocketPoller _poller;
        private readonly Socket _socket;
        private readonly long _token; // Never reused, unlike a descriptor, so a late event cannot wake another socket's reader.

        public Registration(SocketPoller poller, Socket socket)
        {
            _poller = poller;
            _socket = socket;
            _token = Interlocked.Increment(ref poller._lastToken);
            poller._signals[_token] = _signal;
        }

        /// <summary>
        /// Completes when the socket has input. It completes earlier after <see cref="Wake"/> or if the kernel cannot watch the socket, so
        /// the read that follows must be able to wait.
        /// </summary>
        public ValueTask WaitAsync(bool isBatched)
        {
            var epoll = isBatched ? _poller._batched : _poller._prompt;
            return epoll.TryWatchOnce(_socket.SafeHandle, _token) ? _signal.WaitAsync() : ValueTask.CompletedTask;
        }

        /// <summary>Ends the current or the next wait.</summary>
        public void Wake() => _signal.Set();

        public void Dispose() => _poller._signals.TryRemove(_token, out _);
    }
}
