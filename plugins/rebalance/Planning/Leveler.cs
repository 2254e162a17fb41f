namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Lowers the fullest OSD of a group move by move, until it is close to the ideal level or no move helps.</summary>
internal sealed class Leveler(Layout layout, OsdGroup group, PoolGuard? guard, CancellationToken cancellationToken)
{
    /// <summary>How far above the ideal level the search stops. Getting closer takes many moves and gains almost nothing.</summary>
    public const double Tolerance = 0.003;

    // The yield is the relative gain for each share of the data that moves; filling new OSDs yields about 1. Starting needs a higher
    // yield than continuing, so that what one plan leaves over does not start the next.
    private const double MinYieldToStart = 0.6;
    private const double MinYieldToContinue = 0.2;

    /// <summary>Bounds the run time.</summary>
    private const int MaxMovesPerShard = 4;

    private readonly double _goal = IdealLevel.Of(layout, group).Utilization * (1 + Tolerance);

    /// <summary>Keeps only the moves that are worth their bytes, and none if they gain less than <paramref name="minGain"/>.</summary>
    public void LevelIfWorthwhile(double minGain)
    {
        var (startPeak, startBytes) = (group.Fullest().Utilization, layout.MovedBytes);
        var maxGain = (startPeak / _goal) - 1;
        if (maxGain < minGain)
        {
            return;
        }

        double used = group.Osds.Sum(static osd => osd.Used);
        var (bestCheckpoint, bestProfit, isWorthStarting) = (layout.Checkpoint, 0.0, false);
        foreach (var move in Moves(long.MaxValue))
        {
            move.Apply(layout);
            var gain = (startPeak / group.Fullest().Utilization) - 1;
            var shareMoved = (layout.MovedBytes - startBytes) / used;
            isWorthStarting |= gain >= Math.Max(minGain, MinYieldToStart * shareMoved);
            var price = shareMoved * (isWorthStarting ? MinYieldToContinue : MinYieldToStart);
            if (isWorthStarting && gain - price > bestProfit)
            {
                (bestCheckpoint, bestProfit) = (layout.Checkpoint, gain - price);
            }
            else if (maxGain - price < bestProfit)
            {
                break;
            }
        }

        layout.RollBack(bestCheckpoint);
    }

    /// <param name="maxBytes">The limit for the whole plan.</param>
    public void Level(long maxBytes)
    {
        foreach (var move in Moves(maxBytes))
        {
            move.Apply(layout);
        }
    }

    /// <summary>The caller applies each move before it asks for the next.</summary>
    private IEnumerable<Move> Moves(long maxBytes)
    {
        for (var left = MaxMovesPerShard * group.Osds.Sum(static osd => osd.Shards.Count); left > 0; left--)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var fullest = group.Fullest();
            var search = new MoveSearch(layout, group, guard, fullest, _goal, maxBytes - layout.MovedBytes);
            if (fullest.Utilization <= _goal || search.Find() is not { } move)
            {
                yield break;
            }

            yield return move;
        }
    }
}
