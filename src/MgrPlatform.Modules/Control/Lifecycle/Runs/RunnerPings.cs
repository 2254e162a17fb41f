using MgrPlatform.Modules.Runs.Runtimes;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>Pings a runner, and notices when it stops responding. Only the loop that supervises the run may call this.</summary>
/// <param name="logStacks">Is called once for a ping that has waited for half of its timeout.</param>
internal sealed class RunnerPings(IRunner runner, TimeProvider time, Action<string> logStacks)
{
    private Task? _response;
    private long _sentAt;
    private long _restartedAt = long.MinValue;
    private bool _hasLoggedStacks;

    /// <summary>Gives the current ping its whole timeout again, because the delay so far was not the module's fault.</summary>
    public void RestartWait() => _restartedAt = time.GetTimestamp();

    /// <summary>Sends a ping if one is due. Returns a message if the runner has not responded within the timeout, or else null.</summary>
    public string? FindSilence(TimeSpan interval, TimeSpan timeout)
    {
        // An error counts as a response. It comes from an SDK that does not know pings, or from a run that has ended.
        if (_response is null || _response.IsCompleted)
        {
            SendIfDue(interval);
            return null;
        }

        var silence = time.GetElapsedTime(Math.Max(_sentAt, _restartedAt));
        if (silence > timeout / 2 && !_hasLoggedStacks)
        {
            _hasLoggedStacks = true;
            logStacks($"no response to a ping for {silence.TotalSeconds:0} s");
        }

        return silence > timeout
            ? $"it has not responded for {silence.TotalSeconds:0} s (possibly an infinite loop or a blocking call)"
            : null;
    }

    /// <summary>
    /// The periods are the same for all modules. They are then pinged in the same turn, and share the scan of <c>/proc</c> that follows.
    /// </summary>
    private void SendIfDue(TimeSpan interval)
    {
        long PeriodOf(long timestamp) => (long)(time.GetElapsedTime(0, timestamp) / interval);

        if (_response is null || PeriodOf(_sentAt) != PeriodOf(time.GetTimestamp()))
        {
            _response = runner.Begin("ping", static _ => { }).Reply;
            _sentAt = time.GetTimestamp();
            _hasLoggedStacks = false;
        }
    }
}
