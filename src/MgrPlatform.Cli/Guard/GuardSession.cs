using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Placement.Guards;

namespace MgrPlatform.Cli.Guard;

/// <summary>Polls the cluster for the two waits of <c>mgrp guard</c>.</summary>
internal sealed class GuardSession(ClusterSampler sampler, BootIdCommand? bootId, GuardLog log) : IAsyncDisposable
{
    private const string UnchangedId =
        "The daemons have restarted, so the reboot is still to come, or --boot-id-command does not read this host's boot_id";

    // The reboot of a monitor's host causes a reconnection and two elections.
    private static readonly TimeSpan OutageTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IntervalPerPg = TimeSpan.FromMicroseconds(100);

    // Firewalls such as ufw block a client that opens six SSH connections in 30 s.
    private static readonly TimeSpan BootIdInterval = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stop = new();
    private Task? _watching;
    private bool _hasAccess;

    /// <summary>Returns with the turn taken.</summary>
    /// <exception cref="CommandLineException">Waiting cannot make the change safe, or the cluster cannot be read.</exception>
    public async Task<GateDecision.Proceed> WaitUntilSafeAsync(
        Func<ChangeGate> createGate, GuardTurn turn, CancellationToken cancellationToken)
    {
        await RecordBootIdAsync(cancellationToken);
        var gate = createGate();
        while (true)
        {
            // The other guard may have failed before the cluster showed its change, so the reports from before it prove nothing.
            gate = await turn.TakeAsync(cancellationToken) ? createGate() : gate;
            var sample = await ReadAsync(cancellationToken);
            switch (gate.Next(sample, log.Elapsed, cancellationToken))
            {
                case GateDecision.Refuse refusal:
                    throw new CommandLineException(refusal.Cause + GuardLog.List(refusal.Reasons), GuardCommand.Refused);
                case GateDecision.Wait wait:
                    log.Waiting(wait.Subject, wait.Reasons);
                    break;
                case GateDecision.Proceed approval:
                    await RecordBootIdAsync(cancellationToken);

                    // The assessment of a large cluster takes seconds, in which a daemon can fail.
                    if (await ReadAsync(cancellationToken) is { Statistics: not null } latest && latest.HasSameMembers(sample))
                    {
                        turn.Proceed();
                        return approval;
                    }

                    break;
            }

            turn.Release();
            _watching ??= gate.AffectsMonitors ? sampler.WatchMonitorsAsync(_stop.Token) : null;
            await PauseAsync(sample, cancellationToken);
        }
    }

    /// <summary>Returns at once without <c>--boot-id-command</c>.</summary>
    public async Task WaitForBootIdAsync(ChangeTracker tracker, CancellationToken cancellationToken)
    {
        if (bootId is null)
        {
            return;
        }

        log.Subject = "a new boot ID";
        while (await bootId.FindMissingAsync(cancellationToken) is { } subject)
        {
            // The tracker recognizes some new OSD processes only by their first reports.
            var isBack = tracker.FindMissing(await ReadAsync(cancellationToken), cancellationToken) is null && tracker.HasReboot;
            log.Waiting(isBack ? $"{subject}. {UnchangedId}" : subject);
            await Task.Delay(BootIdInterval, cancellationToken);
        }

        log.Print("The boot ID has changed.");
        tracker.RequireNewReports();
    }

    /// <summary>Follows the cluster until the log's clock reaches <paramref name="end"/>.</summary>
    public async Task WatchAsync(ChangeTracker tracker, TimeSpan end, string subject, CancellationToken cancellationToken)
    {
        while (log.Elapsed < end)
        {
            var sample = await ReadAsync(cancellationToken);
            log.Waiting(tracker.FindMissing(sample, cancellationToken) ?? subject);
            await PauseAsync(sample, cancellationToken);
        }

        tracker.RequireNewReports();
    }

    public async Task WaitUntilShownAsync(ChangeTracker tracker, CancellationToken cancellationToken)
    {
        log.Subject = "the cluster to respond";
        while (await ReadAsync(cancellationToken) is var sample && tracker.FindMissing(sample, cancellationToken) is { } subject)
        {
            log.Waiting(subject);
            await PauseAsync(sample, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await (_watching ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    /// <summary>Each sample makes the manager encode all PGs.</summary>
    private static Task PauseAsync(ClusterSample sample, CancellationToken cancellationToken) =>
        Task.Delay(MinInterval + (IntervalPerPg * sample.Map.Client.Pools.Values.Sum(static pool => pool.PgCount)), cancellationToken);

    private async Task RecordBootIdAsync(CancellationToken cancellationToken)
    {
        var subject = log.Subject;
        log.Subject = "--boot-id-command to exit";
        await (bootId?.RecordAsync(cancellationToken) ?? Task.CompletedTask);
        log.Subject = subject;
    }

    private async Task<ClusterSample> ReadAsync(CancellationToken cancellationToken)
    {
        if (_watching is { IsFaulted: true })
        {
            await _watching;
        }

        var deadline = log.Elapsed + OutageTimeout;
        while (true)
        {
            try
            {
                var sample = await sampler.ReadAsync(cancellationToken);
                _hasAccess |= sample.Statistics is not null;
                return sample;
            }
            catch (CommandException error) when (error.Errno == Errno.AccessDenied && !_hasAccess)
            {
                throw new CommandLineException(error.Message, ExitCode.Failure);
            }
            catch (Exception error) when (error is CommandException or ClientException)
            {
                if (log.Elapsed >= deadline)
                {
                    throw new CommandLineException($"lost the connection to the cluster: {error.Message}", ExitCode.Failure);
                }

                log.Waiting("the cluster to respond", error.Message);
                await Task.Delay(MinInterval, cancellationToken);
            }
        }
    }
}
