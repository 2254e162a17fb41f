namespace MgrPlatform.Messenger.Connections;

/// <summary>
/// Keeps what all connections hold together within a limit. Each has its own, but thousands of peers that read nothing, or that begin large
/// messages and never end them, would each be within it.
/// </summary>
internal static class HeldTotal
{
    /// <summary>
    /// Those to cut off: the lossy ones that hold the most, until the rest holds no more than half. Lossless peers are the cluster's own
    /// daemons.
    /// </summary>
    public static IReadOnlyList<T> Greedy<T>(IReadOnlyList<T> connections, Func<T, long> heldBy, Func<T, bool> isLossy, long limit)
    {
        if (connections.Sum(heldBy) <= limit)
        {
            return [];
        }

        // Connections let go while we count. Sum and choice are of one reading, or others would pay for what is held no longer.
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
