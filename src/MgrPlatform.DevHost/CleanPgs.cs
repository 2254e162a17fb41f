using System.Diagnostics;
using System.Text.Json;

namespace MgrPlatform.DevHost;

/// <summary>Waits until both the manager and the monitors report every PG as clean.</summary>
/// <param name="knownPgs">For a replica, whose PGs need not be clean: waits only until this many have a known state.</param>
internal sealed class CleanPgs(DevAdmin admin, StartupWaiter waiter, Func<long>? knownPgs = null)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Waits while the PG states keep changing, so that a cluster that was broken on purpose still starts.</summary>
    /// <param name="stallTimeout">The wait stops after this long without a change.</param>
    /// <returns>Whether they are clean.</returns>
    public Task<bool> WaitAsync(TimeSpan stallTimeout, CancellationToken cancellationToken)
    {
        var states = "no PG statistics yet";
        return waiter.AwaitAsync(
            async token =>
            {
                using var timer = new PeriodicTimer(PollInterval);
                var changedAt = Stopwatch.GetTimestamp();
                while (true)
                {
                    var (isClean, now) = await LookAsync(token);
                    if (isClean || Stopwatch.GetElapsedTime(changedAt) > stallTimeout)
                    {
                        return isClean;
                    }

                    if (now != states)
                    {
                        (states, changedAt) = (now, Stopwatch.GetTimestamp());
                    }

                    await timer.WaitForNextTickAsync(token);
                }
            },
            () => $"all PGs to be {(knownPgs is null ? "active+clean" : "reported")}: {states}",
            cancellationToken);
    }

    /// <summary>Asks the manager first, because the monitors may still have the statistics of the previous run.</summary>
    private async Task<(bool IsClean, string States)> LookAsync(CancellationToken cancellationToken)
    {
        var reply = await admin.AskManagerAsync("""{"prefix":"pg stat","format":"json"}""", ReplyTimeout, cancellationToken);
        if (!reply.IsSuccess)
        {
            return (false, reply.Status); // A failover is in progress.
        }

        using var seen = JsonDocument.Parse(reply.Output);
        var summary = seen.RootElement.GetProperty("pg_summary").GetProperty("num_pg_by_state");
        if (!seen.RootElement.GetProperty("pg_ready").GetBoolean() || !IsClean(summary, "name", "num"))
        {
            return (false, string.Join(", ", summary.EnumerateArray().Select(static state =>
                $"{state.GetProperty("num")} {state.GetProperty("name")}")));
        }

        using var status = await admin.ReadAsync("status", cancellationToken);
        var isKnown = IsClean(status.RootElement.GetProperty("pgmap").GetProperty("pgs_by_state"), "state_name", "count");
        return (isKnown, "the monitors have no PG statistics yet");
    }

    private bool IsClean(JsonElement states, string name, string count)
    {
        if (knownPgs is null)
        {
            return states.GetArrayLength() == 1 && states[0].GetProperty(name).GetString() == "active+clean";
        }

        var known = states.EnumerateArray().Where(state => state.GetProperty(name).GetString() != "unknown");
        return known.Sum(state => state.GetProperty(count).GetInt64()) >= knownPgs();
    }
}
