using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Features.Documents;

namespace MgrPlatform.Modules.Tests.Services;

public sealed class DaemonBatchesTests
{
    [Theory]
    [InlineData("""{"0":{"a":"1","b":"2"},"1":{"a":"1","b":"3"}}""", """{"0":{"a":"1","b":"2"},"1":["0",{"b":"3"}]}""")]
    [InlineData("""{"0":{"a":"1"},"1":{"a":"2"},"2":{"a":"2"}}""", """{"0":{"a":"1"},"1":["0",{"a":"2"}],"2":["0",{"a":"2"}]}""")]
    [InlineData("""{"0":{"a":"1"},"1":{"b":"1"},"2":{"b":"1"}}""", """{"0":{"a":"1"},"1":{"b":"1"},"2":["1",{}]}""")]
    [InlineData("""{"0":{"a":"1"},"1":{},"2":{"a":"1"}}""", """{"0":{"a":"1"},"1":{},"2":["0",{}]}""")]
    public void Compact_metadata_refers_only_to_a_complete_entry_with_the_same_keys(string complete, string compact)
    {
        var daemons = JsonElement.Parse(complete).EnumerateObject().Select(static daemon => new DaemonState(
            new DaemonKey("osd", daemon.Name),
            "vm",
            daemon.Value.Deserialize<ImmutableSortedDictionary<string, string>>()!,
            ImmutableSortedDictionary<string, string>.Empty,
            ImmutableSortedDictionary<string, PerfCounter>.Empty));

        Assert.Equal(compact, Encoding.UTF8.GetString(DaemonBatches.CompactMetadata(daemons).Span));
    }
}
