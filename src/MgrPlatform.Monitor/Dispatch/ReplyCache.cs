using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// The replies to recent requests. A request that changes something comes twice when its monitor, its leader or its connection dies before
/// the reply; applied twice it would undo what others have written since. So its reply is committed with what it changes, in the same
/// transaction: any later leader knows that it is done, and what to reply. Kept for <see cref="MonitorOptions.ReplyLifetime"/>, within the
/// bounds of <see cref="MonitorOptions.RepliesKept"/> and <see cref="MonitorOptions.ReplyBytesKept"/>; a later retry is treated as a new
/// request.
/// </summary>
internal sealed class ReplyCache(MonitorContext monitor)
{
    /// <summary>Where the rows lie in the store, under their numbers.</summary>
    public const string Prefix = "answers";

    private const int MinTrimCount = 64;

    // After an idle hour there may be 50,000 to erase, and a commit is not to wait for that.
    private const int MaxTrimCount = 1000;

    private readonly Dictionary<RequestIdentity, CommandResult> _replies = [];
    private readonly Queue<Kept> _rows = [];
    private ulong _first;
    private ulong _last;
    private ulong _lastProposed;
    private long _size;

    /// <summary>How many requests are known.</summary>
    public int Count => _replies.Count;

    /// <summary>The store has been replaced, or we begin.</summary>
    public void Load()
    {
        _replies.Clear();
        _rows.Clear();
        _size = 0;
        _first = _last = 0;
        Follow();
    }

    /// <summary>Reads what was committed since.</summary>
    public void Follow()
    {
        var before = _last;
        while (monitor.Store.Get(Prefix, Key(_last + 1)) is { } next)
        {
            Take(Key(_last + 1), next);
        }

        if (_last == before)
        {
            // We begin, or were away so long that the next ones are erased.
            foreach (var (key, value) in monitor.Store.Read(Prefix, Key(_last + 1)))
            {
                Take(key, value);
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

    /// <summary>What was answered to it, if it was.</summary>
    public CommandResult? Find(RequestIdentity request) => _replies.GetValueOrDefault(request);

    /// <summary>We lead, and know all that was committed.</summary>
    public void BeginLeading() => _lastProposed = _last;

    /// <summary>Adds the answers to what changes with them, and drops what is too old or too much.</summary>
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

    private void Take(string key, byte[] value)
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

        _rows.Enqueue(new Kept(number, monitor.Elapsed, [.. replies.Select(static reply => reply.Request)], size));
        _size += size;
    }

    private ulong FirstToKeep()
    {
        var (count, size, dropped, first) = (_replies.Count, _size, 0, _first);
        foreach (var row in _rows)
        {
            if (dropped == MaxTrimCount
                || (count <= monitor.Options.RepliesKept
                    && size <= monitor.Options.ReplyBytesKept
                    && monitor.Elapsed - row.Since <= monitor.Options.ReplyLifetime))
            {
                break;
            }

            (count, size, dropped, first) = (count - row.Requests.Length, size - row.Size, dropped + 1, row.Number + 1);
        }

        return dropped >= MinTrimCount ? first : _first;
    }

    private static string Key(ulong number) => number.ToString("D20", CultureInfo.InvariantCulture);

    /// <param name="Since">When we learned of it, on our own steady clock: no set clock makes it older.</param>
    private sealed record Kept(ulong Number, TimeSpan Since, RequestIdentity[] Requests, int Size);
}
