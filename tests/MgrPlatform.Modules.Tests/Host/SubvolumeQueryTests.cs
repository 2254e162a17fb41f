using System.Text.Json;
using MgrPlatform.Modules.Features.Documents;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class SubvolumeQueryTests
{
    [Fact]
    public void Subvolume_counters_are_accepted_from_Ceph_21_on()
    {
        var query = JsonElement.Parse("""
            {"key_descriptor": [{"type": "subvolume_path", "regex": "(.*)"}],
             "performance_counter_descriptors": ["subv_read_iops", "subv_used_bytes"]}
            """);

        var (_, keys, counters, _) = PerfQueryReader.Read("mds", query, release: 21);

        Assert.Equal((2, "(.*)"), Assert.Single(keys));
        Assert.Equal<byte>([16, 23], counters);
        Assert.Throws<PluginSdk.ModuleCallException>(() => PerfQueryReader.Read("mds", query, release: 20));
    }
}
