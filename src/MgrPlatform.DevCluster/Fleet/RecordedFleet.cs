using System.Globalization;
using MgrPlatform.Client.Monitors;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>
/// A fleet whose data comes from the recording. It has a single OSD, because an ordinary dev cluster has a log for each OSD and no key
/// that its OSDs could share.
/// </summary>
public sealed class RecordedFleet : OsdFleet, ISimulatedOsd
{
    private readonly int _id;
    private readonly PlacementGroups _pgs;
    private ISimulatedOsd? _osd;
    private OsdMap? _map;

    private RecordedFleet(PlacementGroups pgs, RecordedDaemonOptions options, MonitorClientOptions client, ILoggerFactory loggers)
        : base(options, client, loggers)
    {
        _id = int.Parse(client.Name.Id, CultureInfo.InvariantCulture);
        _pgs = pgs;
    }

    public Task<string> Completion { get; private set; } = Task.FromResult("");

    internal override OsdMap AppliedMap => _map!;

    /// <summary>Authenticates and starts to boot the OSD.</summary>
    /// <param name="uuid">The UUID that was passed to <c>osd new</c>.</param>
    /// <param name="pgs">The data of all OSDs of this process.</param>
    /// <exception cref="Client.ClientException">The monitors refuse the OSD's key, or do not respond.</exception>
    public static async Task<ISimulatedOsd> StartAsync(
        Guid uuid, PlacementGroups pgs, RecordedDaemonOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var client = await MonitorClientOptions.FromAsync(options.Configuration, cancellationToken);
        var fleet = new RecordedFleet(pgs, options, client, loggers);
        try
        {
            await fleet.ConnectAsync(cancellationToken);
            var key = client.Key ?? throw new IOException($"{client.Name} has no key; simulated OSDs require cephx");
            fleet._osd = await fleet.AddAsync(new OsdIdentity(fleet._id, uuid, key, options.Metadata, Former: null), cancellationToken);
            fleet.Completion = fleet.WaitForExitAsync(fleet._osd);
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    public Task WhenUpAsync(CancellationToken cancellationToken) => _osd!.WhenUpAsync(cancellationToken);

    public void SetLatency(uint milliseconds) => _osd!.SetLatency(milliseconds);

    public bool TrySetCounter(string path, long value) => _osd!.TrySetCounter(path, value);

    public void RequestReport() => _osd!.RequestReport();

    /// <summary>Has the OSD marked down, and closes all connections.</summary>
    public override async ValueTask DisposeAsync()
    {
        await (_osd?.DisposeAsync() ?? ValueTask.CompletedTask);
        await base.DisposeAsync();
    }

    internal override IEnumerable<PgId> FindCreated(int osd) => _pgs.Creating(osd, AppliedMap);

    // The recorded clients change the PGs all the time, so every report includes them.
    internal override MPGStats Report(int osd, bool withPgs) => _pgs.Report(osd, AppliedMap, Options.Playback.IsHeld);

    private protected override void Scrub(PgId pg, ScrubKind kind) => _pgs.RequestScrub(pg, kind);

    private protected override int[] Update(OsdMap map, TimeSpan now, bool isTick)
    {
        var isNew = map.Epoch != _map?.Epoch;
        _map = map;
        return isNew ? [_id] : [];
    }

    /// <summary>Throws if the loop fails before the OSD exits.</summary>
    private async Task<string> WaitForExitAsync(ISimulatedOsd osd)
    {
        await Task.WhenAny(osd.Completion, Running).Unwrap();
        return await osd.Completion;
    }
}
