using MgrPlatform.Contract;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Tests.Services;

/// <summary>What modules ask of the arithmetic with the OSD map.</summary>
public sealed class PlacementCallsTests : IAsyncDisposable
{
    private const string Draft =
        """{"weights": {"1": 0.5}, "compat_weights": {"2": 1.25}, "upmap_items": {"1.0": [[0, 2]], "1.1": []}}""";

    private readonly FakeHost _host = new();
    private readonly ScriptedPlacement _placement = new();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task Get_placement_returns_the_PG_mappings_of_a_pool_for_a_draft_map()
    {
        var agent = Add(_placement);

        Assert.Equal(
            """{"groups":[{"up":[0,1],"up_primary":0,"acting":[1],"acting_primary":1},{"up":[],"up_primary":-1,"acting":[],"acting_primary":-1}]}""",
            (await _host.CallAsync(agent, "get_placement", $$"""{"pool": 1, "draft": {{Draft}}}""")).ToJsonString());

        Assert.Equal(0.5, _placement.Draft.Weights[1]);
        Assert.Equal(1.25, _placement.Draft.CompatWeights[2]);
        Assert.Equal([(0, 2)], _placement.Draft.UpmapItems["1.0"]);
        Assert.Empty(_placement.Draft.UpmapItems["1.1"]);
        Assert.Equal(-2, (await FailAsync(agent, "get_placement", """{"pool": 9}""")).Errno);
    }

    [Fact]
    public async Task A_page_has_a_full_entry_only_for_PGs_that_the_up_set_does_not_describe()
    {
        var page = await _host.CallAsync(Add(_placement), "get_placement", """{"pool": 1, "first": 10, "epoch": 7}""");

        Assert.Equal(
            """{"pg_num":20,"up":[[3,2],[0,1],[]],"others":{"11":{"up":[0,1],"up_primary":0,"acting":[1],"acting_primary":1},"""
            + """
              "12":{"up":[],"up_primary":-1,"acting":[],"acting_primary":-1}}}
              """,
            page.ToJsonString());
        Assert.Equal(7, _placement.Draft.Epoch);
    }

    [Fact]
    public async Task Upmaps_are_found_within_the_limits_that_the_module_gives()
    {
        var agent = Add(_placement);

        Assert.Equal(
            """{"moves":1,"upmap_items":{"1.0":[[0,4]],"1.1":[]}}""",
            (await _host.CallAsync(agent, "get_upmaps", """{"pools": ["a", "b"], "max_deviation": 2, "max_moves": 7}""")).ToJsonString());
        Assert.Equal(("a b", 2, 7), _placement.Asked);
    }

    [Theory]
    [InlineData("get_placement", """{"pool": 1, "seed": "a"}""", "'seed' must be a PG number from 0 to 4294967295")]
    [InlineData("get_placement", """{"pool": 1, "first": -1}""", "'first' must be a PG number from 0 to 4294967295")]
    [InlineData("get_upmaps", """{"pools": "a"}""", "'pools' must be a list of names")]
    [InlineData("get_upmaps", """{"pools": [1]}""", "'pools' must be a list of names")]
    [InlineData("get_placement", """{"pool": 1, "draft": {"weights": {"x": 1}}}""", "'weights' must map OSD ids to weights")]
    [InlineData("get_placement", """{"pool": 1, "draft": {"weights": {"1": ""}}}""", "'weights' must map OSD ids to weights")]
    [InlineData(
        "get_placement", """{"pool": 1, "draft": {"upmap_items": {"1.0": [[1]]}}}""",
        "'upmap_items' must map each PG to pairs of OSD ids")]
    [InlineData(
        "get_placement", """{"pool": 1, "draft": {"upmap_items": {"1.0": 5}}}""",
        "'upmap_items' must map each PG to pairs of OSD ids")]
    [InlineData(
        "get_placement", """{"draft": {"weight": {}}}""", "'draft' has no member 'weight'; use weights, compat_weights, upmap_items")]
    [InlineData(
        "get_what_if", """{"change": {"down": [1]}}""", "'change' has no member 'down'; use out, reweights, rules, mapped, crush, acting")]
    [InlineData(
        "get_what_if",
        """{"change": {"crush": ["rule rm a"]}}""",
        "'crush' must be a list of up to 256 commands that start with one of move, reweight, set-device-class, rm-device-class")]
    [InlineData("get_assessment", """{"change": {"script": 1}}""", "'script' must be a string")]
    [InlineData("get_assessment", """{"change": {"new_osds": [{"size": 0}]}}""", "'new_osds' must be a list of up to 4096 new OSDs")]
    [InlineData("get_what_if", """{"change": []}""", "'change' must be an object")]
    [InlineData("get_what_if", """{"change": {"out": 1}}""", "'out' must be a list of OSD ids")]
    [InlineData("get_what_if", """{"change": {"reweights": {"1": 2}}}""", "'reweights' must be from 0 to 1")]
    [InlineData("get_what_if", """{"change": {"rules": {"a": null}}}""", "'rules' must map pool names to rule names")]
    [InlineData("get_what_if", """{"change": {"mapped": {"1.0": ["a"]}}}""", "'mapped' must map each PG to a list of OSD ids")]
    public async Task Invalid_parameters_get_an_error_message(string method, string parameters, string message)
    {
        var error = await FailAsync(Add(_placement), method, parameters);

        Assert.Equal((-22, message), (error.Errno, error.Message));
    }

    [Fact]
    public async Task Placement_needs_the_OSD_map_capability_and_is_unsupported_on_a_recorded_cluster()
    {
        Assert.Equal(-13, (await FailAsync(_host.Add("hello"), "get_placement", """{"pool": 1}""")).Errno);
        Assert.Equal(-95, (await FailAsync(Add(null), "get_placement", """{"pool": 1}""")).Errno);
    }

    [Theory]
    [InlineData("get_placement_model")]
    [InlineData("get_what_if")]
    public async Task The_model_needs_its_own_capability_because_it_has_statistics(string method) =>
        Assert.Equal(-13, (await FailAsync(_host.Add("maps", new PluginCapabilities { Documents = ["osd_map"] }), method, "{}")).Errno);

    [Fact]
    public async Task A_fault_in_a_calculation_is_not_blamed_on_the_parameters()
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => _host.CallAsync(Add(_placement), "get_assessment", "{}"));

        Assert.Equal("the calculation failed: not a number", error.Message);
    }

    private ModuleAgent Add(IPlacement? placement)
    {
        _host.Backend.Placement = placement;
        return _host.Add("free", new PluginCapabilities { Documents = ["osd_map", "placement"] });
    }

    private Task<ModuleCallException> FailAsync(ModuleAgent agent, string method, string parameters) =>
        Assert.ThrowsAsync<ModuleCallException>(() => _host.CallAsync(agent, method, parameters));

    private sealed class ScriptedPlacement : IPlacement
    {
        public OsdMapDraft Draft { get; private set; } = OsdMapDraft.Empty;

        public (string Pools, int MaxDeviation, int MaxMoves) Asked { get; private set; }

        public IReadOnlyList<PlacedPg>? FindPgs(long pool, uint? seed, OsdMapDraft draft)
        {
            Draft = draft;
            return pool == 1 ? [new PlacedPg([0, 1], 0, [1], 1), new PlacedPg([], -1, [], -1)] : null;
        }

        public void WriteAssessment(System.Text.Json.Utf8JsonWriter json, AssessmentRequest request, CancellationToken cancellationToken) =>
            throw new FormatException("not a number");

        public void WriteFixReviews(
            System.Text.Json.Utf8JsonWriter json, IReadOnlyList<FixRequest> fixes, bool isThorough, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public IPlacementView Open(long epoch) => throw new NotSupportedException();

        public PlacementPage? FindPage(long pool, uint first, OsdMapDraft draft) =>
            new(20, [new PlacedPg([3, 2], 3, [3, 2], 3), .. FindPgs(pool, null, draft)!]);

        public UpmapPlan Balance(
            IReadOnlyCollection<string> pools, int maxDeviation, int maxMoves, OsdMapDraft draft, CancellationToken cancellationToken)
        {
            Asked = (string.Join(' ', pools), maxDeviation, maxMoves);
            return new UpmapPlan(1, new Dictionary<string, IReadOnlyList<(int From, int To)>> { ["1.0"] = [(0, 4)], ["1.1"] = [] });
        }
    }
}
