using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class StoredJsonTests
{
    private enum Speed
    {
        Slow,
        VeryFast,
    }

    [Fact]
    public async Task A_stored_value_is_read_back_unchanged()
    {
        await using var host = await TestHost.StartAsync<Empty>();
        var store = host.Module.Host.Store;
        var entry = new Entry("é\"", ulong.MaxValue, Speed.VeryFast, new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)), null);
        var state = new State
        {
            Entries = { entry },
            ByOsd = new Dictionary<int, double[]> { [3] = [0.1, 1e300, double.NaN] },
            Recent = new Queue<(int, string)>([(1, "a"), (2, "b")]),
            Pause = TimeSpan.FromSeconds(1.5),
            Address = IPAddress.Loopback,
            Names = new HashSet<string> { "x" },
        };

        await store.SetJsonAsync("state", state, TestContext.Current.CancellationToken);
        var read = store.GetJson<State>("state")!;

        Assert.Contains("\"speed\":\"very_fast\"", store.Get("state"), StringComparison.Ordinal);
        Assert.Equal([entry], read.Entries);
        Assert.Equal(state.ByOsd[3], read.ByOsd[3]);
        Assert.Equal(state.Recent, read.Recent);
        Assert.Equal((state.Pause, state.Address), (read.Pause, read.Address));
        Assert.Equal(["x"], read.Names);
        Assert.Null(store.GetJson<State>("absent"));
    }

    [Theory]
    [InlineData("not json", "cannot read the stored key 'state'")]
    [InlineData("""{"entries": [{"name": 5}]}""", "$.entries[0].name is not a valid String")]
    [InlineData("""{"entries": null}""", "$.entries is not a valid List")]
    [InlineData("""{"osds": {"x": []}}""", "$.osds is not a valid")]
    [InlineData("""{"pause": {}}""", "$.pause is not a valid TimeSpan")]
    public async Task A_stored_value_of_another_shape_is_reported_with_its_place(string stored, string message)
    {
        await using var host = await TestHost.StartAsync<Empty>(setup => setup.Store["state"] = stored);

        var error = Assert.ThrowsAny<JsonException>(() => host.Module.Host.Store.GetJson<State>("state"));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    private sealed record Entry(string Name, ulong Bytes, Speed Speed, DateTimeOffset Time, int? Limit = 5);

    private sealed class State
    {
        public List<Entry> Entries { get; } = [];

        [JsonPropertyName("osds")]
        public IReadOnlyDictionary<int, double[]> ByOsd { get; init; } = new SortedDictionary<int, double[]>();

        public Queue<(int, string)> Recent { get; init; } = [];

        public TimeSpan Pause { get; set; }

        public IPAddress? Address { get; set; }

        public IReadOnlySet<string> Names { get; set; } = new HashSet<string>();

        public int Count => Entries.Count;
    }

    private sealed class Empty : MgrModule;
}
