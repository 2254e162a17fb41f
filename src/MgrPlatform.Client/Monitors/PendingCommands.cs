using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// The commands and version queries that await a reply. They outlive sessions: after a reconnect they are resent in the same order
/// and with the same IDs.
/// </summary>
/// <param name="capacity">The maximum number of pending requests. Further ones fail with EAGAIN.</param>
/// <param name="bytes">The maximum total input of pending commands. One command is always accepted.</param>
public sealed class PendingCommands(int capacity, long bytes)
{
    private readonly OrderedDictionary<ulong, Waiting> _waiting = [];
    private long _held;

    public int Count => _waiting.Count;

    /// <summary>The earliest deadline, or null if nothing is pending.</summary>
    public TimeSpan? NextDeadline => _waiting.Count == 0 ? null : _waiting.Values.Min(static waiting => waiting.Deadline);

    /// <summary>Adds a request. Returns false if a limit has been reached.</summary>
    public bool TryAdd(ulong id, string words, ReadOnlyMemory<byte> data, TimeSpan deadline, bool asksVersion = false)
    {
        if (_waiting.Count >= capacity || (_waiting.Count > 0 && _held + data.Length > bytes))
        {
            return false;
        }

        _waiting.Add(id, new Waiting(words, data, deadline, asksVersion));
        _held += data.Length;
        return true;
    }

    /// <summary>Removes a request. Returns false if it is not pending.</summary>
    public bool Remove(ulong id)
    {
        if (!_waiting.Remove(id, out var removed))
        {
            return false;
        }

        _held -= removed.Data.Length;
        return true;
    }

    /// <summary>Removes the requests whose deadline has passed, and returns their IDs.</summary>
    public IReadOnlyList<ulong> TakeExpired(TimeSpan now)
    {
        ulong[] expired = [.. _waiting.Where(pair => pair.Value.Deadline <= now).Select(static pair => pair.Key)];
        foreach (var id in expired)
        {
            Remove(id);
        }

        return expired;
    }

    /// <summary>Removes all requests, and returns their IDs.</summary>
    public IReadOnlyList<ulong> TakeAll() => TakeExpired(TimeSpan.MaxValue);

    public IEnumerable<(ulong Id, Message Message)> ToMessages(Guid fsid) =>
        _waiting.Select(pair => (pair.Key, ToMessage(pair.Key, pair.Value, fsid)));

    public Message ToMessage(ulong id, Guid fsid) => ToMessage(id, _waiting[id], fsid);

    private static Message ToMessage(ulong id, Waiting waiting, Guid fsid) => waiting.AsksVersion
        ? new MMonGetVersion(id, waiting.Words)
        : new MMonCommand(0, fsid, [waiting.Words]) { Data = waiting.Data };

    private sealed record Waiting(string Words, ReadOnlyMemory<byte> Data, TimeSpan Deadline, bool AsksVersion);
}
