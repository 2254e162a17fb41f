using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Runs the monitors' commands on a private copy of an OSD map, to show what they would do. It has no quorum, no clients and no I/O, and
/// commits each change at once.
/// </summary>
public sealed class ScratchMonitor : IDisposable
{
    private const int MaxRetries = 4;

    private static readonly EntityName Admin = new(EntityType.Client, "admin");

    private readonly MemoryMonitorStore _store = new();
    private readonly OsdMapService _service;
    private readonly Dictionary<string, MonitorCommand> _commands;
    private readonly MonitorSession _session = new(
        0, Admin, 0, EntityAddressVector.Empty, EntityAddress.None, Features.Default, MonitorCaps.AllowAll);

    private ConfigSnapshot _config;

    /// <param name="options">The options that the cluster's monitors have.</param>
    public ScratchMonitor(OsdMap map, IEnumerable<KeyValuePair<string, string>> options)
    {
        var context = new MonitorContext("scratch", new MonitorOptions(), _store, static bytes => bytes.Clear())
        {
            MonMap = new MonMap { Fsid = map.Client.Fsid },
            Now = map.Client.Modified,
            Rank = 0,
            Leader = 0,
            Quorum = [0],
            IsWriteable = true,
            IsReadable = true,
        };
        _config = MonitorSettings.Unset.With(ConfigLevel.Monitor, options);
        context.Configure(_config);
        _service = new OsdMapService(context) { AcceptsInvalidUpmaps = true, AssumesEmptyPools = true };
        _service.FilesystemUses = pool => FsMap?.UsesPool(pool) == true;
        context.Services = [_service];
        _commands = _service.Commands.Where(static command => command.WriteHandler is not null).ToDictionary(static one => one.Prefix);
        _store.Apply(_service.Seed(map.Epoch, WireWriter.Encode(map, OsdReleases.Encoding(map.Daemons.RequireOsdRelease))));
        _service.Refresh();
        _service.BeginLeading();
    }

    public OsdMap Map => _service.Map;

    /// <summary>The monitors refuse some changes to the pools of these file systems. Null if they are unknown.</summary>
    public FsMap? FsMap { get; set; }

    public bool Handles(string prefix) => _commands.ContainsKey(prefix);

    /// <returns>The status text of the reply.</returns>
    /// <exception cref="CommandException">The monitors would refuse the command.</exception>
    public string Run(JsonObject command, ReadOnlyMemory<byte> input = default)
    {
        var call = new CommandCall(_session, CommandArguments.Parse(command.ToJsonString()), input);
        var handler = _commands[call.Arguments.Prefix];
        var result = handler.RedundancyCheck?.Invoke(call) ?? Write(handler, call);
        return result.IsSuccess ? result.Status : throw new CommandException(-result.Code, result.Status);
    }

    /// <summary>Creates OSDs with the lowest free IDs, as <c>osd new</c> does, and marks them up.</summary>
    public int[] StartOsds(int count)
    {
        var pending = _service.Pending;
        int[] osds = [.. Enumerable.Range(0, int.MaxValue).Where(osd => !pending.Exists(osd)).Take(count)];
        foreach (var osd in osds)
        {
            pending.NewMaxOsd = Math.Max(pending.MaxOsd, osd + 1);
            pending.MarkIn(osd);
            MarkUp(pending, osd);
        }

        Commit();
        return osds;
    }

    /// <summary>Starts OSDs that are down, unless <c>noup</c> prevents it. A destroyed one gets a new disk.</summary>
    public void BootOsds(IEnumerable<int> osds)
    {
        var pending = _service.Pending;
        foreach (var osd in osds.Where(osd => !Map.IsUp(osd) && !pending.Forbids(osd, OsdMapFlags.NoUp, OsdState.NoUp)))
        {
            var before = Map.StateOf(osd);
            pending.SetBits(osd, OsdState.Destroyed, isSet: false);
            MarkUp(pending, osd);
            OsdBoot.MarkInIfDue(pending, osd, before.HasFlag(OsdState.Destroyed) ? OsdState.New : before, _config);
        }

        Commit();
    }

    public void Configure(IEnumerable<KeyValuePair<string, string>> options)
    {
        _config = MonitorSettings.Unset.With(ConfigLevel.Monitor, options);
        _service.Context.Configure(_config);
    }

    /// <summary>Takes a pool to its target <c>pg_num</c> and <c>pgp_num</c>, which the manager would do in many small steps.</summary>
    public void ReachPgTarget(long id)
    {
        var pending = _service.Pending;
        var pool = Map.Client.Pools[id];
        var count = pool.PgCountTarget;
        pending.NewPools[id] = pool with { PgCount = count, PgCountPending = count, PgpCount = Math.Min(count, pool.PgpCountTarget) };

        // The manager removes the upmaps of both PGs of each merge.
        for (var source = count; source < pool.PgCount; source++)
        {
            foreach (var pg in (PgId[])[new(id, source), new(id, PgMapper.StableModulo(source, count))])
            {
                pending.OldPgUpmapItems.Add(pg);
                pending.OldPgUpmap.Add(pg);
            }
        }

        Commit();
    }

    /// <summary>The OSDs that the monitors would mark out on their own if they stayed down. The map is not changed.</summary>
    public int[] PredictAutoOuts()
    {
        _service.FailureDetector.MarkOutDownOsds(wait: TimeSpan.FromDays(365));
        int[] osds = [.. Enumerable.Range(0, Map.Client.MaxOsd).Where(osd => Map.IsIn(osd) && !_service.Pending.IsIn(osd))];
        _service.BeginLeading();
        _service.Context.Effects.Clear();
        return osds;
    }

    public void Dispose() => _store.Dispose();

    private static void MarkUp(PendingOsdMap pending, int osd)
    {
        pending.NewUpClient[osd] = EntityAddressVector.Empty;
        pending.NewUpCluster[osd] = EntityAddressVector.Empty;
        pending.NewHeartbeatBackUp[osd] = EntityAddressVector.Empty;
        pending.NewHeartbeatFrontUp[osd] = EntityAddressVector.Empty;
    }

    private CommandResult Write(MonitorCommand handler, CommandCall call)
    {
        for (var attempt = 0; attempt < MaxRetries; attempt++)
        {
            switch (Prepare(handler, call))
            {
                case CommandOutcome.Now now:
                    return now.Result;
                case CommandOutcome.Later later:
                    Commit();
                    return later.Result;
                default:
                    Commit();
                    break;
            }
        }

        return CommandResult.Failure(Errno.TryAgain, "the monitors would wait for another change before they run this command");
    }

    private static CommandOutcome Prepare(MonitorCommand handler, CommandCall call)
    {
        try
        {
            return handler.WriteHandler!(call);
        }
        catch (OverflowException error)
        {
            throw new CommandException(Errno.Invalid, error.Message);
        }
    }

    private void Commit()
    {
        var transaction = new MonitorTransaction();
        var previous = Map.Epoch;
        _service.Encode(transaction);
        _store.Apply(transaction.Erase(_service.Name, $"full_{previous}"));
        _service.Refresh();
        _service.BeginLeading();
        _service.Context.Effects.Clear();
    }
}
