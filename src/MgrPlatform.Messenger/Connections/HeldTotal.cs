namespace MgrPlatform.Messenger.Connections;

/// <summary>
/// Limits the total memory that connections buffer. The limit per connection is not enough, because thousands of peers that read nothing,
/// or that never finish a large message, would each stay within it.
/// </summary>
internal static class HeldTotal
{
    /// <summary>
    /// If the total exceeds the limit, returns the connections to close: the lossy ones with the largest buffers, until half of the limit
    /// remains. Lossless peers are the cluster's own daemons and are never chosen.
    /// </summary>
    public static IReadOnlyList<T> Greedy<T>(IReadOnlyList<T> connections, Func<T, long> heldBy, Func<T, bool> isLossy, long limit)
    {
        if (connections.Sum(heldBy) <= limit)
        {
            return [];
        }

        // Buffers shrink concurrently. The total and the choice use one reading, so that no connection is closed for bytes that are already
        // gone.
        var held = connections.Select(connection => (Connection: connection, Bytes: heldBy(connection))).ToArray();
        var total = held.Sum(static one => one.Bytes);
        if (total <= limit)
        {
            return [];
        }

        List<T> greedy = [];
        foreach (var (connection, bytes) in held.Where(one => isLossy(one.Connection)).OrderByDescending(static one => one.Bytes))
        {
            if (total <= limit / 2 || bytes == 0)
            {
                break;
            }

            total -= bytes;
            greedy.Add(connection);
        }

        return greedy;
    }
}
