using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// The replies to recent write requests, which keep a retried request from being applied twice.
/// <para>
/// A client resends a request if its monitor, the leader or its connection fails before the reply. Applying it again could
/// overwrite later changes by other clients. The reply is therefore committed in the same transaction as the change, so any later
/// leader knows that the request is done and what to reply.
/// </para>
/// <para>
/// Replies are kept for <see cref="MonitorOptions.ReplyLifetime"/>, within the limits of <see cref="MonitorOptions.RepliesKept"/>
/// and <see cref="MonitorOptions.ReplyBytesKept"/>. A later retry is treated as a new request.
/// </para>
/// </summary>
internal sealed class ReplyCache(MonitorContext monitor)
{
    /// <summary>The store prefix of the rows. Each row's key is its sequence number.</summary>
    public const string Prefix = "answers";

    private const int MinTrimCount = 64;

    // After an idle hour, 50,000 rows can expire at once. Erasing them all in one commit would delay it.
    private const int MaxTrimCount = 1000;

    private readonly Dictionary<RequestIdentity, CommandResult> _replies = [];
    private readonly Queue<CachedRow> _rows = [];
    private ulong _first;
    private ulong _last;
    private ulong _lastProposed;
    private long _size;

    /// <summary>The number of cached replies.</summary>
    public int Count => _replies.Count;

    /// <summary>Reloads the cache from the store, at startup or after a store sync.</summary>
    public void Load()
    {
        _replies.Clear();
        _rows.Clear();
        _size = 0;
        _first = _last = 0;
        LoadNewRows();
    }

    /// <summary>Reads the rows that were committed since the last call, and forgets those that were trimmed.</summary>
    public void LoadNewRows()
    {
        var before = _last;
        while (monitor.Store.Get(Prefix, Key(_last + 1)) is { } next)
        {
            LoadRow(Key(_last + 1), next);
        }

        if (_last == before)
        {
            // The next row is missing: this is the first load, or this monitor fell so far behind that the row was trimmed.
            foreach (var (key, value) in monitor.Store.Read(Prefix, Key(_last + 1)))
            {
                LoadRow(key, value);
            }
        }

        while (_rows.TryPeek(out var oldest) && oldest.Number < _first)
        {
            foreach (var request in _rows.Dequeue().Requests)
            {
                _replies.Remove(request);
            }

            _size -= oldest.Size;
        }
    }

    /// <summary>Returns the committed reply to the request, or null if there is none.</summary>
    public CommandResult? Find(RequestIdentity request) => _replies.GetValueOrDefault(request);

    /// <summary>Called when this monitor has become the leader and has recovered all committed values.</summary>
    public void BeginLeading() => _lastProposed = _last;

    /// <summary>
    /// Adds the replies to the transaction that holds their changes, and trims rows that are too old or over the limits.
    /// </summary>
    public void Encode(MonitorTransaction transaction, IReadOnlyList<RecordedReply> replies)
    {
        if (replies.Count == 0)
        {
            return;
        }

        var first = FirstToKeep();
        for (var number = _first; number < first; number++)
        {
            transaction.Erase(Prefix, Key(number));
        }

        _lastProposed = Math.Max(_lastProposed, _last) + 1;
        transaction.Put(Prefix, Key(_lastProposed), WireWriter.Encode(new ReplyRow(first, replies)));
    }

    private void LoadRow(string key, byte[] value)
    {
        var row = StoreReading.Decode(Prefix, key, value, static (ref reader) => reader.Read<ReplyRow>());
        _last = ulong.Parse(key, CultureInfo.InvariantCulture);
        _first = row.First;
        Add(_last, row.Replies);
    }

    private void Add(ulong number, IReadOnlyList<RecordedReply> replies)
    {
        var size = 0;
        foreach (var reply in replies)
        {
            _replies[reply.Request] = reply.Result;
            size += reply.Size;
        }

        _rows.Enqueue(new CachedRow(number, monitor.Elapsed, [.. replies.Select(static reply => reply.Request)], size));
        _size += size;
    }

    private ulong FirstToKeep()
    {
        var count = _replies.Count;
        var size = _size;
        var dropped = 0;
        var first = _first;
        foreach (var row in _rows)
        {
            if (dropped == MaxTrimCount
                || (count <= monitor.Options.RepliesKept
                    && size <= monitor.Options.ReplyBytesKept
                    && monitor.Elapsed - row.LoadedAt <= monitor.Options.ReplyLifetime))
            {
                break;
            }

            count -= row.Requests.Length;
            size -= row.Size;
            dropped++;
            first = row.Number + 1;
        }

        return dropped >= MinTrimCount ? first : _first;
    }

    private static string Key(ulong number) => number.ToString("D20", CultureInfo.InvariantCulture);

    /// <param name="LoadedAt">
    /// When this monitor read the row. It uses the monotonic clock, so setting the system time cannot expire a row.
    /// </param>
    private sealed record CachedRow(ulong Number, TimeSpan LoadedAt, RequestIdentity[] Requests, int Size);
}
