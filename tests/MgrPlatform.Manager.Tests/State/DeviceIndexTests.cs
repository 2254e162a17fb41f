using System.Collections.Immutable;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Tests.State;

public sealed class DeviceIndexTests
{
    [Fact]
    public void Any_sequence_of_updates_gives_the_same_index_as_a_new_one()
    {
        var random = new Random(1);
        var daemons = ImmutableDictionary<int, DaemonState>.Empty;
        var records = DeviceIndex.Empty.Records;
        var index = DeviceIndex.Empty;
        for (var step = 0; step < 500; step++)
        {
            var osd = random.Next(6);
            var daemon = Osd(osd, $"node{random.Next(2)}", $"sda=D{random.Next(8)},sdb=D{random.Next(8)}");
            daemons = random.Next(3) == 0 ? daemons.Remove(osd) : daemons.SetItem(osd, daemon);
            var key = $"device/D{random.Next(10)}";
            records = random.Next(2) == 0 ? records.Remove(key) : records.SetItem(key, $$"""{"wear_level":"{{step}}"}""");

            index = index.WithDaemons([.. daemons.Values]).WithRecords(records);

            var fresh = DeviceIndex.Empty.WithRecords(records).WithDaemons([.. daemons.Values]).ById.Values;
            Assert.Equal(fresh.Select(Describe), index.ById.Values.Select(Describe));
            var onHost = fresh.Where(static device => device.Locations.Any(static location => location.Host == "node0"));
            Assert.Equal(onHost.Select(Describe), index.OnHost("node0").Select(Describe));
        }
    }

    private static string Describe(DeviceUse device) =>
        $"{device.Id} {string.Join(',', device.Locations)} {string.Join(',', device.Daemons)} {device.Record.Wear}";

    private static DaemonState Osd(int id, string host, string devices) => new(
        new DaemonKey("osd", $"{id}"),
        host,
        ImmutableSortedDictionary<string, string>.Empty.Add("device_ids", devices),
        ImmutableSortedDictionary<string, string>.Empty,
        ImmutableDictionary<string, PerfCounter>.Empty);
}
