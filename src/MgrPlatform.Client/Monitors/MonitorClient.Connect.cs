using MgrPlatform.Commands;

namespace MgrPlatform.Client.Monitors;

public sealed partial class MonitorClient
{
    /// <summary>It exceeds the first round of the hunt, in which only some monitors are tried.</summary>
    private static readonly TimeSpan SlowConnect = TimeSpan.FromSeconds(4);

    /// <summary>It exceeds an election's default timeout.</summary>
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromSeconds(6);

    /// <summary>
    /// Starts connecting. Completes when there is a session and the monmap, the configuration and, for a daemon, the rotating keys
    /// have arrived. It need not be awaited, because earlier requests wait for the session.
    /// </summary>
    /// <param name="limit">The timeout, which may be infinite.</param>
    /// <exception cref="ClientException">The monitors rejected the client, or none responded in time.</exception>
    public async Task ConnectAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        await PostAsync(new MonitorClientInput.Started());
        var connecting = _connected.Task.WaitAsync(limit, _time, cancellationToken);
        if (_options.OnSlowConnect is { } keepsWaiting
            && await TimesOutAsync(Task.WhenAny(connecting).WaitAsync(SlowConnect, _time, cancellationToken))
            && await ProbeUnlessAcceptedAsync(cancellationToken) is { } early)
        {
            Log.StillConnecting(_logger, early);
            if (connecting.IsFaulted || !keepsWaiting(early))
            {
                throw TimedOut(connecting.IsFaulted ? limit : SlowConnect, early);
            }
        }

        if (await TimesOutAsync(connecting))
        {
            var probe = await ProbeUnlessAcceptedAsync(cancellationToken);
            if (!_connected.Task.IsCompleted)
            {
                throw TimedOut(limit, probe);
            }

            await _connected.Task;
        }
    }

    /// <summary>Finds out within seconds whether the monitors serve requests, and which of them run.</summary>
    public async Task<QuorumProbe> ProbeAsync(CancellationToken cancellationToken)
    {
        var probing = _prober.ProbeAsync(_options, Maps.MonMap, cancellationToken);
        var isServing = await IsServingAsync(cancellationToken);
        return await probing with { IsServing = isServing, Refusal = Refusal };
    }

    /// <summary>A monitor accepts clients for some seconds after it has lost its quorum, and then leaves their requests waiting.</summary>
    /// <exception cref="ClientException">Too few monitors respond.</exception>
    public async Task RequireQuorumAsync(CancellationToken cancellationToken)
    {
        if (!await IsServingAsync(cancellationToken)
            && await _prober.ProbeAsync(_options, Maps.MonMap, cancellationToken) is { LacksMajority: true } probe)
        {
            throw TimedOut(QuorumTimeout, probe);
        }
    }

    private static async Task<bool> TimesOutAsync(Task task)
    {
        try
        {
            await task;
            return false;
        }
        catch (TimeoutException)
        {
            return true;
        }
    }

    /// <summary>A monitor reveals a map's version only while it has a lease from a quorum.</summary>
    private async Task<bool> IsServingAsync(CancellationToken cancellationToken) =>
        await AskAsync(id => new MonitorClientInput.VersionAsked(id, "monmap", Deadline(QuorumTimeout)), cancellationToken)
            is MonitorClientEffect.VersionReceived;

    private async Task<QuorumProbe?> ProbeUnlessAcceptedAsync(CancellationToken cancellationToken)
    {
        var probe = GlobalId == 0 ? await _prober.ProbeAsync(_options, map: null, cancellationToken) : null;
        return GlobalId == 0 && !_connected.Task.IsCompleted ? probe : null;
    }

    private ClientException TimedOut(TimeSpan limit, QuorumProbe? probe)
    {
        // If enough monitors run, the last failure may be the only clue, such as a missing feature.
        var reason = probe is { LacksMajority: true } ? "cannot reach a monitor quorum" : Volatile.Read(ref _waitingFor);
        return new ClientException(Errno.TimedOut, $"timed out after {limit.TotalSeconds:0.#} s: {reason}\n{probe}".TrimEnd())
        {
            Probe = probe,
        };
    }
}
