using System.Globalization;
using MgrPlatform.Client;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Fleet;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevHost;

/// <summary>The simulated OSDs and metadata servers of a dev cluster.</summary>
public abstract class SimulatedStorage(Action<string> warn) : DaemonGroup<IRecordedDaemon>(warn)
{
    protected const string OsdCaps = """["mon","allow profile osd","mgr","allow profile osd","osd","allow *"]""";
    protected const string MdsCaps = """["mon","profile mds","osd","allow *","mds","allow","mgr","profile mds"]""";

    public Playback Playback { get; } = new(TimeProvider.System);

    /// <inheritdoc cref="RecordedDaemonOptions.TestClock"/>
    public Func<DateTimeOffset>? TestClock { get; set; }

    /// <inheritdoc cref="RecordedDaemonOptions.ScrubOrderHandled"/>
    public Action? ScrubOrderHandled { get; set; }

    /// <summary>The metadata servers of a host, such as <c>mds.m</c>.</summary>
    public abstract IEnumerable<string> MdsOn(string host);

    /// <returns>The line to print.</returns>
    /// <exception cref="CommandLineException">No such OSD runs.</exception>
    public string SetLatency(string name, uint milliseconds)
    {
        Osd(name).SetLatency(milliseconds);
        return $"{name} reports a latency of {milliseconds} ms until it is stopped; see 'osd perf'";
    }

    /// <inheritdoc cref="SetLatency"/>
    public string SetCounter(string name, string path, string figure)
    {
        if (!long.TryParse(figure, NumberStyles.None, CultureInfo.InvariantCulture, out var value))
        {
            throw new CommandLineException($"'{figure}' is not a non-negative integer");
        }

        if (Osd(name).TrySetCounter(path, value))
        {
            return $"{name} reports {path} = {value} until it is stopped";
        }

        throw new CommandLineException($"{name} has no counter {path}; 'tell {name} perf dump' shows them");
    }

    /// <summary>Makes an OSD report to the manager now.</summary>
    public void RequestReport(string name) => (Running.GetValueOrDefault(name) as ISimulatedOsd)?.RequestReport();

    /// <summary>Whether all running OSDs have received this epoch of the OSD map.</summary>
    public virtual bool HasEpoch(ulong epoch) => Running.Values.OfType<OsdFleet>().All(fleet => fleet.Map.Epoch >= epoch);

    protected override Task<string> EndOf(IRecordedDaemon daemon) => daemon.Completion;

    protected RecordedDaemonOptions OptionsOf(DevDirectory directory, EntityType type, string id) => new()
    {
        Configuration = directory.Load(new EntityName(type, id)),
        ConnectLimit = StartupWaiter.Limit,
        Playback = Playback,
        TestClock = TestClock,
        ScrubOrderHandled = ScrubOrderHandled,
    };

    /// <summary>A daemon that the cluster refuses, because it or its key was removed, does not keep the others from starting.</summary>
    protected async Task TryOpenAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            await OpenAsync(name, cancellationToken);
        }
        catch (ClientException refused)
        {
            Warn($"{name} failed to start: {refused.Message}");
        }
    }

    private ISimulatedOsd Osd(string name) =>
        Running.GetValueOrDefault(name) as ISimulatedOsd ?? throw new CommandLineException($"{name} is not a running OSD of this cluster");
}
