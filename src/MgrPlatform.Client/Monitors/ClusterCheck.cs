using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// Checks that a new session continues the cluster that the client knows. The client keeps its maps and ignores lower epochs, so it would
/// otherwise act on the state of a cluster that has been reinstalled or restored from a backup.
/// </summary>
internal sealed class ClusterCheck(MonitorClientOptions options, MonitorInbox inbox)
{
    private readonly Dictionary<ulong, (string Map, uint Epoch)> _expected = [];

    /// <summary>
    /// Returns the version queries to send at the start of a session. A monitor that lags behind its quorum replies only when it
    /// has caught up.
    /// </summary>
    public List<MMonGetVersion> Begin()
    {
        _expected.Clear();
        foreach (var known in inbox.Epochs.Where(static known => known.Epoch > 0))
        {
            _expected[ulong.MaxValue - (ulong)_expected.Count] = known; // Count down, because callers' request IDs count up from 1.
        }

        return [.. _expected.Select(static query => new MMonGetVersion(query.Key, query.Value.Map))];
    }

    /// <summary>Why the client must not continue with the monitor that sent this message; null if it can.</summary>
    public string? FindProblem(Message message) => message switch
    {
        MMonMap { Map.Fsid: var fsid } when inbox.MonMap is { } known && fsid != known.Fsid =>
            $"now belongs to cluster {fsid}, but {options.Name} was connected to cluster {known.Fsid}",
        MMonMap { Map.Fsid: var fsid } when options is { RequiresFsid: true, Fsid: { } configured } && fsid != configured =>
            $"belongs to cluster {fsid}, but the configuration has fsid = {configured}",
        MMonGetVersionReply reply when _expected.Remove(reply.Handle, out var known) && reply.Newest < known.Epoch =>
            $"has {known.Map} epoch {reply.Newest}, but {options.Name} has already seen epoch {known.Epoch}; "
            + "if the monitors were restored from a backup, restart this process to load their maps",
        _ => null,
    };
}
