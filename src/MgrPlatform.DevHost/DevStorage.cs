using System.Globalization;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Fleet;
using MgrPlatform.Logging;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevHost;

/// <summary>The recorded OSDs and metadata servers of a dev cluster.</summary>
public sealed class DevStorage(DevDirectory directory, DevAdmin admin, DevLogs logs, StartupWaiter waiter, Action<string> warn)
    : SimulatedStorage(warn)
{
    private const int Listed = 6;

    private static readonly string[] MdsNames = ["m", "n"];

    private PlacementGroups? _pgs;
    private int _count;
    private HashSet<string> _staysDown = [];

    /// <summary>Many OSDs are shown as a range.</summary>
    public override string Summary => _count <= Listed
        ? base.Summary
        : string.Create(CultureInfo.InvariantCulture, $"osd.0 to osd.{_count - 1}, {string.Join(", ", Names.Skip(_count))}");

    public override IEnumerable<string> MdsOn(string host) =>
        MdsNames.Where((_, index) => RecordedMetadata.HostOf(index, _count) == host).Select(static mds => $"mds.{mds}");

    /// <summary>Creates the missing IDs, CRUSH entries and keys for this number of OSDs.</summary>
    /// <param name="isAsked">The user gave the number explicitly, so OSDs that were removed from the cluster are created again.</param>
    /// <exception cref="CommandLineException">The monitors refuse something.</exception>
    public async Task MakeAsync(int count, bool isAsked, CancellationToken cancellationToken)
    {
        _count = count;
        _pgs = new PlacementGroups(new RecordedStorage(), TimeProvider.System) { TestClock = TestClock };
        using var dump = await admin.ReadAsync("osd dump", cancellationToken);
        var known = KnownOsd.ReadAll(dump.RootElement);

        // The key is created last, so an OSD that has a key is complete. The other commands are idempotent.
        int[] missing =
            [.. Enumerable.Range(0, count).Where(osd => !directory.HasDaemonKey($"osd.{osd}") || (isAsked && !known.ContainsKey(osd)))];
        foreach (var osd in missing.Where(known.ContainsKey))
        {
            directory.KeepOsdUuid(osd, known[osd].Uuid);
        }

        await EachAsync(osd => $$"""{"prefix":"osd new","uuid":"{{directory.OsdUuid(osd)}}","id":{{osd}}}""");
        await EachAsync(osd =>
        {
            var host = RecordedMetadata.HostOf(osd, count);
            return $$"""{"prefix":"osd crush create-or-move","id":{{osd}},"weight":0.00099,"args":["root=default","host={{host}}"]}""";
        });
        await EachAsync(static osd => $$"""{"prefix":"osd crush set-device-class","class":"hdd","ids":["{{osd}}"]}""");
        await Task.WhenAll(missing.Select(osd => admin.MakeKeyAsync($"osd.{osd}", OsdCaps, cancellationToken)));

        foreach (var mds in count > 0 ? MdsNames : [])
        {
            await admin.MakeKeyAsync($"mds.{mds}", MdsCaps, cancellationToken);
        }

        Names =
        [
            .. Enumerable.Range(0, count).Select(static osd => $"osd.{osd}"),
            .. count > 0 ? MdsNames.Select(static mds => $"mds.{mds}") : []
        ];
        _staysDown = [.. known.Where(static osd => osd.Value.StaysDown).Select(static osd => $"osd.{osd.Key}")];

        Task EachAsync(Func<int, string> command) =>
            Task.WhenAll(missing.Select(osd => admin.AskAsync(command(osd), cancellationToken)));
    }

    /// <summary>Starts all daemons and waits until they are up, except for those that <c>noup</c> keeps down.</summary>
    /// <exception cref="CommandLineException">They are not up before the timeout.</exception>
    public async Task StartAllAsync(CancellationToken cancellationToken)
    {
        await waiter.AwaitAsync(
            token => Task.WhenAll([.. Names.Take(_count).Select(name => TryOpenAsync(name, token)), OpenServersAsync(token)]),
            () => $"the monitors to authenticate {string.Join(", ", Names.Where(name => !Running.ContainsKey(name)))}",
            cancellationToken);
        foreach (var name in Running.Keys.Intersect(_staysDown))
        {
            Warn($"{name} stays down: the flag noup is set");
        }

        var coming = Running.Where(daemon => !_staysDown.Contains(daemon.Key))
            .Select(daemon => (Name: daemon.Key, Up: WhenUpAsync(daemon.Value)))
            .ToArray();
        await waiter.AwaitAsync(
            token => Task.WhenAll(coming.Select(static daemon => daemon.Up)).WaitAsync(token),
            () => string.Join(", ", coming.Where(static one => !one.Up.IsCompleted).Select(static one => one.Name)) + " to be up",
            cancellationToken);

        // A daemon that has exited will not come up, and its exit has been reported.
        Task WhenUpAsync(IRecordedDaemon daemon) => Task.WhenAny(daemon.WhenUpAsync(cancellationToken), daemon.Completion);
    }

    protected override async Task<IRecordedDaemon> CreateAsync(string name, CancellationToken cancellationToken)
    {
        var loggers = logs.Open(name, static file => new DaemonLogProvider(file, TimeProvider.System));
        var (type, id) = name.StartsWith("osd.", StringComparison.Ordinal) ? (EntityType.Osd, name[4..]) : (EntityType.Mds, name[4..]);
        var options = OptionsOf(directory, type, id);
        if (type == EntityType.Osd)
        {
            var osd = int.Parse(id, CultureInfo.InvariantCulture);
            return await RecordedFleet.StartAsync(
                directory.OsdUuid(osd),
                _pgs!,
                options with { Metadata = RecordedMetadata.OfOsd(osd, RecordedMetadata.HostOf(osd, _count), directory.Daemon(name)) },
                loggers,
                cancellationToken);
        }

        var index = Array.IndexOf(MdsNames, id);
        return await RecordedMds.StartAsync(
            options with { Metadata = RecordedMetadata.OfMds(index, RecordedMetadata.HostOf(index, _count)) }, loggers, cancellationToken);
    }

    /// <summary>One after the other, so that the same one gets the rank in every new cluster.</summary>
    private async Task OpenServersAsync(CancellationToken cancellationToken)
    {
        foreach (var name in Names.Skip(_count))
        {
            await TryOpenAsync(name, cancellationToken);
        }
    }
}
