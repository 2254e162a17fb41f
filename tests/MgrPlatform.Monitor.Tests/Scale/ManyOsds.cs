using System.Net;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Monitor.Tests.Services.Osd;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Scale;

/// <summary>Three monitors and OSDs that are spread over them, 20 to a host. The OSDs are in the CRUSH map, but not up yet.</summary>
internal sealed class ManyOsds
{
    public const int PerHost = 20;

    public ManyOsds(int count, OsdMapOptions? options = null)
    {
        Cluster = new TestQuorum(3, options: new MonitorOptions { Osds = options ?? new() }).Start();
        Admin = Cluster.Connect("a");
        RunAll(Enumerable.Range(0, count).Select(static id => new { prefix = "osd create", id, uuid = $"{OsdCluster.Uuid(id)}" }));
        var crush = new CrushEditor(Map.Client.Crush!);
        for (var osd = 0; osd < count; osd++)
        {
            crush.Insert(osd, 0x10000, $"osd.{osd}", new Dictionary<string, string> { ["host"] = HostOf(osd), ["root"] = "default" });
        }

        Assert.Equal(0, Admin.Run(new { prefix = "osd setcrushmap" }, WireWriter.Encode(crush.Build())).Code);
        RunAll([new { prefix = "osd crush set-device-class", @class = "hdd", ids = new[] { "all" } }]);
        Osds = [.. Enumerable.Range(0, count).Select(Connect)];
        Rest();
    }

    public TestQuorum Cluster { get; }

    /// <summary>A client of the first leader.</summary>
    public TestClient Admin { get; }

    public IReadOnlyList<TestClient> Osds { get; }

    /// <summary>What each OSD reports when it boots, besides its host.</summary>
    public Dictionary<string, string> Metadata { get; init; } = [];

    public OsdMapService Service => Cluster.Leader.Service<OsdMapService>();

    public OsdMap Map => Service.Map;

    public static string HostOf(int osd) => $"h{osd / PerHost}";

    public static EntityAddressVector AddressOf(int osd) =>
        new([new EntityAddress(EntityAddressType.Msgr2, (uint)osd + 1, new IPEndPoint(IPAddress.Loopback, 6800))]);

    /// <summary>Lets so much time pass that the next change follows a quiet period.</summary>
    public void Rest() => Cluster.Pass(TimeSpan.FromSeconds(2.5));

    public ManyOsds BootAll()
    {
        for (var osd = 0; osd < Osds.Count; osd++)
        {
            SendBoot(osd);
        }

        Cluster.Until(() => Enumerable.Range(0, Osds.Count).All(Map.IsUp));
        Rest();
        foreach (var osd in Osds)
        {
            osd.Received.Clear();
        }

        return this;
    }

    public void SendBoot(int osd) => Osds[osd].Send(
        new MOSDBoot
        {
            PaxosVersion = Map.Epoch,
            Superblock = new OsdSuperblock
            {
                ClusterFsid = TestQuorum.Fsid,
                WhoAmI = osd,
                OsdFsid = OsdCluster.Uuid(osd),
                CurrentEpoch = Map.Epoch,
                NewestMap = Map.Epoch,
            },
            ClusterAddresses = AddressOf(osd),
            Metadata = new SortedDictionary<string, string>(Metadata) { ["hostname"] = HostOf(osd) },
            Features = Features.Default,
        },
        transaction: 0);

    public void ReportFailure(int reporter, int target) => Osds[reporter].Send(
        new MOSDFailure(Map.Epoch, TestQuorum.Fsid, target, AddressOf(target), Map.Epoch, OsdFailureFlags.Failed, 25), transaction: 0);

    /// <summary>Sends commands with at most <paramref name="window"/> of them unanswered, and checks that all succeed.</summary>
    public void RunAll(IEnumerable<object> commands, int window = int.MaxValue, TestClient? client = null)
    {
        client ??= Admin;
        var unsent = new Queue<object>(commands);
        HashSet<ulong> open = [];
        Cluster.Until(() =>
        {
            Assert.Null(open.Select(client.Reply).FirstOrDefault(static reply => reply is { Result: not 0 })?.Status);
            open.RemoveWhere(id => client.Reply(id) is not null);
            while (open.Count < window && unsent.TryDequeue(out var command))
            {
                open.Add(client.Ask(command));
            }

            return open.Count == 0;
        });
    }

    private TestClient Connect(int osd) =>
        Cluster.Connect($"{(char)('a' + (osd % 3))}", $"osd.{osd}", "allow profile osd", address: AddressOf(osd));
}
