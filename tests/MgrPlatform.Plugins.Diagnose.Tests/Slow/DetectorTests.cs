using MgrPlatform.Plugins.Diagnose.Slow;

namespace MgrPlatform.Plugins.Diagnose.Tests.Slow;

public sealed class DetectorTests
{
    private const int OsdCount = 24;

    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Random _random = new(1);
    private OutlierHistory _history = new([]);
    private DateTimeOffset _now = Start;

    [Theory]
    [InlineData(49, 100, false, "Normal")]
    [InlineData(50, 100, false, "Outlier")]
    [InlineData(50, 10, false, "Outlier")]
    [InlineData(90, 200, false, "Normal")]
    [InlineData(100, 200, false, "Outlier")]
    [InlineData(190, 100, true, "Undecided")]
    [InlineData(200, 100, true, "Outlier")]
    public void More_load_and_background_work_excuse_more_latency(double latency, double load, bool isBusy, string standing)
    {
        Reading[] readings = [Hdd(0, latency) with { Load = load, IsBusy = isBusy }, Hdd(1, 10), Hdd(2, 10), Hdd(3, 10)];

        Assert.Equal(standing, PeerComparison.Compare(readings, 1)[0].Standing.ToString());
    }

    [Fact]
    public void An_osd_is_compared_only_with_its_peers_and_needs_two()
    {
        Reading[] readings =
        [
            .. Enumerable.Range(0, 3).Select(static osd => Hdd(osd, 30)),
            .. Enumerable.Range(3, 9).Select(static osd => Hdd(osd, osd == 5 ? 8 : 0.2) with { Peers = "ssd" }),
            Hdd(12, 1) with { Peers = "pair" },
            Hdd(13, 900) with { Peers = "pair" },
        ];

        Assert.Equal([5], Outliers(readings));
    }

    [Fact]
    public void Half_of_the_peers_can_be_outliers() =>
        Assert.Equal([3, 4, 5], Outliers(Enumerable.Range(0, 6).Select(static osd => Hdd(osd, osd < 3 ? 4 : 400))));

    [Fact]
    public void Peers_that_differ_widely_raise_the_limit() =>
        Assert.Equal([8], Outliers(new double[] { 1, 2, 3, 6, 10, 20, 40, 90, 300 }.Select(static (latency, osd) => Hdd(osd, latency))));

    [Fact]
    public void A_severe_outlier_is_reported_after_12_samples_and_withdrawn_after_12_normal_ones()
    {
        Run(11, Slower(3, 30));
        Assert.Empty(_history.Outliers);

        Run(1, Slower(3, 30));
        Assert.Equal((3, Verdict.Severe, _now), _history.Outliers.Select(static osd => (osd.Osd, osd.Verdict, osd.Since)).Single());

        Run(200, Slower(3, 30));
        Run(11, static reading => reading);
        Assert.Equal(Start.AddMinutes(12), Assert.Single(_history.Outliers).Since);

        Assert.Equal([], Run(300, static reading => reading));
    }

    [Fact]
    public void Spikes_and_noise_are_never_reported() =>
        Assert.Equal([], Run(800, reading => _random.Next(50) == 0 ? reading with { Latency = 900 } : reading));

    [Fact]
    public void A_mild_outlier_is_reported_after_three_hours()
    {
        Assert.Equal([], Run(179, Slower(7, 1.5)));
        Assert.Equal([7], Run(1, Slower(7, 1.5)));
        Assert.Equal(Verdict.Mild, _history.Outliers.Single().Verdict);
    }

    [Fact]
    public void A_mild_difference_is_normal_where_all_neighbors_differ() =>
        Assert.Equal([], Run(400, static reading => reading with { Latency = reading.Latency * (1 + (reading.Osd % 6 * 0.2)) }));

    [Fact]
    public void A_backfill_target_is_not_reported() =>
        Assert.Equal([], Run(400, static reading => reading.Osd == 2 ? reading with { Latency = 100, IsBusy = true } : reading));

    [Fact]
    public void A_verdict_expires_after_a_week_without_samples_or_when_its_OSD_is_removed()
    {
        Run(12, Slower(3, 30));

        Assert.Single(_history.Add([], _now.AddDays(6), static _ => true).Outliers);
        Assert.Empty(_history.Add([], _now.AddDays(7), static _ => true).Outliers);
        Assert.Empty(_history.Add([], _now, static osd => osd != 3).Outliers);
    }

    [Fact]
    public void A_restored_mild_verdict_stays_while_the_peers_have_no_history()
    {
        Run(200, Slower(7, 1.5));
        _history = new OutlierHistory(_history.Outliers);

        Run(10, Slower(7, 1.5));

        Assert.Equal(7, Assert.Single(_history.Outliers).Osd);
    }

    [Fact]
    public void The_memory_that_a_sample_allocates_grows_linearly()
    {
        static long Allocate(int osds)
        {
            var readings = Enumerable.Range(0, osds).Select(static osd => Hdd(osd, 10 + (osd % 3))).ToList();
            var before = GC.GetAllocatedBytesForCurrentThread();
            new OutlierHistory([]).Add(PeerComparison.Compare(readings, 1), Start, static _ => true);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.InRange(Allocate(10_000), 0, 15 * Allocate(1_000));
    }

    private static Reading Hdd(int osd, double latency) => new(osd, "hdd", $"host{osd / 6}", latency, Load: 100);

    private static IEnumerable<int> Outliers(IEnumerable<Reading> readings) =>
        PeerComparison.Compare(readings, 1).Where(static one => one.Standing == Standing.Outlier).Select(static one => one.Reading.Osd);

    private static Func<Reading, Reading> Slower(int osd, double factor) =>
        reading => reading.Osd == osd ? reading with { Latency = reading.Latency * factor } : reading;

    /// <returns>The OSDs that had a verdict after any of the samples.</returns>
    private List<int> Run(int samples, Func<Reading, Reading> change)
    {
        List<int> reported = [];
        for (var count = 0; count < samples; count++)
        {
            var readings = Enumerable.Range(0, OsdCount).Select(osd => change(Hdd(osd, 8 + _random.Next(5)))).ToList();
            _now = _now.AddMinutes(1);
            _history = _history.Add(PeerComparison.Compare(readings, 1), _now, static _ => true);
            reported.AddRange(_history.Outliers.Select(static osd => osd.Osd));
        }

        return [.. reported.Distinct()];
    }
}
