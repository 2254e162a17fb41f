using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using MgrPlatform.TestKit.Sdk;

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
        await using var host = await FakeModuleHost.StartAsync<Empty>();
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
    [InlineData("""{"entries": [{"name": 5}]}""", "Path: $.entries[0].name |")]
    [InlineData("""{"entries": null}""", "Path: $.entries |")]
    [InlineData("""{"osds": {"x": []}}""", "Path: $.osds.x |")]
    [InlineData("""{"pause": {}}""", "TimeSpan. Path: $.pause |")]
    public async Task A_stored_value_of_another_shape_is_reported_with_its_place(string stored, string message)
    {
        await using var host = await FakeModuleHost.StartAsync<Empty>(setup => setup.Store["state"] = stored);

        var error = Assert.ThrowsAny<JsonException>(() => host.Module.Host.Store.GetJson<State>("state"));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_derived_type_keeps_its_type_and_its_fields()
    {
        await using var host = await FakeModuleHost.StartAsync<Empty>(setup => setup.Store["unknown"] = """{"$type": "other", "id": 1}""");
        var store = host.Module.Host.Store;
        var drain = new Drain(1, "node1", new TimeOnly(1, 2, 3));

        await store.SetJsonAsync("one", drain, TestContext.Current.CancellationToken);
        await store.SetJsonAsync("plan", new Plan(drain, [new Step(2), drain]), TestContext.Current.CancellationToken);

        Assert.Equal(drain, store.GetJson<Step>("one"));
        Assert.Equal(drain, store.GetJson<Drain>("one"));
        Assert.Equal(drain, store.GetJson<Plan>("plan")!.First);
        Assert.Equal([new Step(2), drain], store.GetJson<Plan>("plan")!.Rest);
        Assert.Throws<JsonException>(() => store.GetJson<Step>("unknown"));
    }

    [Theory]
    [InlineData("{}", """{"name":"none","undo":null}""")]
    [InlineData("""{"name":null,"note":"a","undo":[1,2],"newKey":[1]}""", """{"note":"a","name":"none","undo":[1,2],"newKey":[1]}""")]
    public async Task Defaults_and_the_attributes_of_System_Text_Json_apply(string stored, string rewritten)
    {
        await using var host = await FakeModuleHost.StartAsync<Empty>(setup => setup.Store["key"] = stored);
        var store = host.Module.Host.Store;

        await store.SetJsonAsync("key", store.GetJson<Annotated>("key"), TestContext.Current.CancellationToken);

        Assert.Equal(rewritten, store.Get("key"));
    }

    [Fact]
    public async Task A_value_that_contains_itself_is_refused()
    {
        await using var host = await FakeModuleHost.StartAsync<Empty>();
        List<object> list = [];
        list.Add(list);

        await Assert.ThrowsAsync<JsonException>(() => host.Module.Host.Store.SetJsonAsync("key", list, CancellationToken.None));
    }

    [JsonDerivedType(typeof(Drain), "drain")]
    private record Step(int Id);

    private sealed record Drain(int Id, string Host, TimeOnly At) : Step(Id);

    private sealed record Plan(Step First, IReadOnlyList<Step> Rest);

    private sealed record Annotated(
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Note, string Name = "none", Stack<int>? Undo = null)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Unknown { get; set; }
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
