namespace MgrPlatform.Placement.Guards;

/// <summary>
/// Proves that the OSDs which the map shows as up are alive, and that the manager has their present statistics. A dead OSD stays up
/// until its heartbeats time out, and its PGs stay clean for that long.
/// <para>
/// A round ends when every such OSD has reported again. The manager publishes reports on its next tick, so those of the first round can
/// be older than the round. Those of the second cannot.
/// </para>
/// </summary>
internal sealed class ReportRounds
{
    private const int NeededRounds = 2;

    // Three of Ceph's default reporting periods. It decides only when OSDs are named as late.
    private static readonly TimeSpan UsualTime = TimeSpan.FromSeconds(15);

    private ClusterSample? _start;
    private TimeSpan _startTime;
    private int _finished;

    public int[] Late { get; private set; } = [];

    /// <returns>Whether the sample is proven to be fresh.</returns>
    public bool Add(ClusterSample sample, TimeSpan now)
    {
        if (_start is not { Statistics: not null } start || sample.Statistics is null || !sample.HasSameMembers(start))
        {
            Begin(sample, now, finished: 0);
            return false;
        }

        int[] silent = [.. sample.UpOsds.Where(osd => sample.Sequences.GetValueOrDefault(osd) <= start.Sequences.GetValueOrDefault(osd))];
        if (silent.Length > 0)
        {
            Late = now - _startTime > UsualTime ? silent : [];
            return false;
        }

        // While a round waits for a late OSD, the reports of the others become old.
        Begin(sample, now, Late.Length > 0 && _finished >= NeededRounds ? 1 : _finished + 1);
        return _finished >= NeededRounds;
    }

    private void Begin(ClusterSample sample, TimeSpan now, int finished)
    {
        _start = sample;
        _startTime = now;
        _finished = finished;
        Late = [];
    }
}
