using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Wire.Maps.Mgr;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>Fetches daemon metadata from the monitors: for all daemons at the start, then for each new one.</summary>
internal sealed partial class MetadataFetcher(
    MonitorClient monitors, DaemonStateIndex daemons, InputQueue<TermInput> inputs, ILogger logger, CancellationToken stopping)
{
    private const int AskedOneByOne = 16;

    private static readonly TimeSpan MetadataRetry = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, DateTimeOffset> _asked = new(StringComparer.Ordinal);
    private readonly BackgroundJob _all = new("fetching daemon metadata", logger);
    private readonly BackgroundJob _missing = new("fetching daemon metadata", logger);
    private HashSet<(string Name, ulong Gid)> _managers = [];
    private bool _hasNewManagers;

    /// <summary>Completes when no request is in progress.</summary>
    public Task Asking => Task.WhenAll(_all.Completion, _missing.Completion);

    /// <summary>mgrp standbys send no reports, so new ones are detected from the map.</summary>
    public void FollowManagers(MgrMap map)
    {
        HashSet<(string Name, ulong Gid)> managers =
            [(map.ActiveName, map.ActiveGid), .. map.Standbys.Select(static standby => (standby.Value.Name, standby.Key))];
        _hasNewManagers |= !managers.IsSubsetOf(_managers);
        _managers = managers;
    }

    public void AskAll() => _all.Start(AskAllMetadataAsync);

    /// <summary>Does nothing while earlier requests are in progress.</summary>
    public void AskMissing(DateTimeOffset now)
    {
        if (_all.IsIdle && _missing.IsIdle)
        {
            _missing.Start(() => AskMissingMetadataAsync(now));
        }
    }

    private async Task AskAllMetadataAsync()
    {
        foreach (var type in MetadataQuery.Types)
        {
            await AskMetadataAsync(type, null);
        }
    }

    private async Task AskMissingMetadataAsync(DateTimeOffset now)
    {
        if (_hasNewManagers)
        {
            _hasNewManagers = false;
            await AskMetadataAsync("mgr", null);
        }

        foreach (var type in daemons.WithoutMetadata
            .Where(static key => MetadataQuery.Types.Contains(key.Type))
            .GroupBy(static key => key.Type, StringComparer.Ordinal))
        {
            // After a failover all daemons connect at once.
            foreach (var id in type.Skip(AskedOneByOne).Any() ? [null] : type.Select(static string? (key) => key.Id).ToArray())
            {
                var what = $"{type.Key}.{id}";
                if (!_asked.TryGetValue(what, out var last) || now - last > MetadataRetry)
                {
                    _asked[what] = now;
                    await AskMetadataAsync(type.Key, id);
                }
            }
        }
    }

    public void TakeMetadata(TermInput.MetadataKnown known)
    {
        foreach (var (key, metadata) in MetadataQuery.Read(known.Type, known.Id, known.Reply))
        {
            daemons.SetMetadata(key, metadata);
        }
    }

    private async Task AskMetadataAsync(string type, string? id)
    {
        try
        {
            var reply = await monitors.CommandAsync(
                MetadataQuery.Command(type, id).ToJsonString(), default, TimeSpan.FromSeconds(30), stopping);
            if (reply.IsSuccess)
            {
                inputs.Post(new TermInput.MetadataKnown(type, id, reply.Output));
            }
            else if (id is null)
            {
                MetadataRefused(logger, type, reply.Status);
            }
        }
        catch (OperationCanceledException)
        {
            // The term is stopping.
        }
    }

    [LoggerMessage(
        EventId = 3306,
        Level = LogLevel.Warning,
        Message = "Cannot fetch the metadata of {Type} daemons: {Reason}")]
    private static partial void MetadataRefused(ILogger logger, string type, string reason);
}
