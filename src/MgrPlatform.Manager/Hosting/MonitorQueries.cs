using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Term;
using MgrPlatform.Wire.Maps.Mgr;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Hosting;

/// <summary>Asks the monitors what a manager needs for its role and cannot read from its own maps.</summary>
internal sealed class MonitorQueries(MonitorClient monitors, ClusterFacts facts, Action<RoleInput> post, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly BackgroundJob _kindJob = new("reading the monitors' metadata", logger);
    private readonly BackgroundJob _tableJob = new("checking the published commands", logger);
    private volatile MonitorKind _kind = facts.Monitors;
    private bool _isKindStale;

    /// <summary>A query waits for a <see cref="Tick"/>.</summary>
    public bool IsDue => Volatile.Read(ref _isKindStale);

    public static async Task<ClusterFacts> ReadFactsAsync(MonitorClient monitors, CancellationToken cancellationToken)
    {
        var reply = await monitors.CommandAsync(MetadataQuery.Command("mon", null).ToJsonString(), default, Timeout, cancellationToken);
        return ClusterFacts.Read(MetadataQuery.Read("mon", null, reply.Output));
    }

    public TermFence CreateFence() => new(ReadMapAsync, () => _kind, time);

    /// <summary>Monitors are upgraded and migrated while the manager runs. Safe from any thread.</summary>
    public void Follow(MonitorEvent happened)
    {
        if (happened is MonitorEvent.SessionOpened or MonitorEvent.MonMapChanged or MonitorEvent.MgrMapChanged)
        {
            Volatile.Write(ref _isKindStale, true);
        }
    }

    /// <summary>Starts the queries that are due. Called by the manager's loop on each tick.</summary>
    public void Tick(RoleMachine role, CancellationToken cancellationToken)
    {
        if (_kindJob.IsIdle && Interlocked.Exchange(ref _isKindStale, false))
        {
            _kindJob.Start(() => ReadKindAsync(cancellationToken));
        }

        if (_tableJob.IsIdle && role.HasUnconfirmedTable)
        {
            _tableJob.Start(() => ReadOwnMetadataAsync(role.MapEpoch, cancellationToken));
        }
    }

    /// <summary>Asks for a failover before the process exits. If that fails, the monitors notice the missing beacons after 30 s.</summary>
    public async Task HandOverAsync()
    {
        if (monitors.Maps.MgrMap?.ActiveGid == monitors.GlobalId)
        {
            var command = new JsonObject { ["prefix"] = "mgr fail", ["who"] = monitors.Name.Id };
            await monitors.CommandAsync(command.ToJsonString(), default, HandOverTimeout, CancellationToken.None);
        }
    }

    private async Task ReadKindAsync(CancellationToken cancellationToken)
    {
        var current = await ReadFactsAsync(monitors, cancellationToken);
        while (ReferenceEquals(current, ClusterFacts.Unknown))
        {
            await Task.Delay(Timeout, time, cancellationToken);
            current = await ReadFactsAsync(monitors, cancellationToken);
        }

        _kind = current.Monitors;
        post(new RoleInput.MonitorsKnown(current.TakesTables));
    }

    private async Task ReadOwnMetadataAsync(uint mapEpoch, CancellationToken cancellationToken)
    {
        var name = monitors.Name.Id;
        var reply = await monitors.CommandAsync(MetadataQuery.Command("mgr", name).ToJsonString(), default, Timeout, cancellationToken);
        foreach (var (_, metadata) in MetadataQuery.Read("mgr", name, reply.Output))
        {
            post(new RoleInput.MetadataStored(metadata, mapEpoch));
        }
    }

    /// <summary>The manager's own map may be outdated, for example after a pause or a network partition.</summary>
    private async Task<MgrMap> ReadMapAsync(CancellationToken cancellationToken)
    {
        var reply = await monitors.CommandAsync("""{"prefix":"mgr stat","format":"json"}""", default, Timeout, cancellationToken);
        if (!reply.IsSuccess)
        {
            throw new CommandException(-reply.Code, $"monitor command 'mgr stat' failed: {reply.Status}");
        }

        // 'mgr stat' has only the name, which a restarted daemon shares with the process that it replaces.
        var epoch = JsonNode.Parse(reply.Output.Span)!["epoch"]!.GetValue<uint>();
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < Timeout)
        {
            if (monitors.Maps.MgrMap is { } map && map.Epoch >= epoch)
            {
                return map;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        throw new CommandException(Errno.TimedOut, $"the monitors have not sent epoch {epoch} of the manager map");
    }
}
