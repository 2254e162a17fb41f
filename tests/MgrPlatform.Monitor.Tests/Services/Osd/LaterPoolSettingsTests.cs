using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class LaterPoolSettingsTests
{
    private const string Upgrade = "osd require-osd-release tentacle --yes-i-really-mean-it";

    private readonly TestQuorum _cluster = new TestQuorum(1).Start();
    private readonly TestClient _admin;

    public LaterPoolSettingsTests()
    {
        _admin = _cluster.Connect("a");
        _admin.TypeAll("osd pool create plain 1", "osd pool create coded 1 1 erasure");
    }

    private OsdMapService Service => _cluster.Leader.Context.Service<OsdMapService>();

    private string Offered() => _admin.Run(new { prefix = CommandDescriptions.Prefix }).Output;

    [Theory]
    [InlineData("plain", "eio", "true")]
    [InlineData("plain", "read_ratio", "70")]
    [InlineData("plain", "pct_update_delay", "5")]
    [InlineData("coded", "allow_ec_optimizations", "true")]
    public void A_setting_requires_the_release_that_introduced_it(string pool, string name, string value)
    {
        Assert.Matches("require-osd-release", _admin.Type($"osd pool set {pool} {name} {value}", Errno.Invalid));
        Assert.DoesNotMatch(name, _admin.Type($"osd pool get {pool} all"));
        Assert.DoesNotContain($"|{name}", Offered(), StringComparison.Ordinal);
        _admin.TypeAll(Upgrade, $"osd pool set {pool} {name} {value}");

        Assert.Contains($"|{name}", Offered(), StringComparison.Ordinal);
        Assert.Matches($"{name}: {value}", _admin.Type($"osd pool get {pool} all"));
    }

    [Fact]
    public void EC_optimizations_need_a_supported_technique_and_cannot_be_disabled()
    {
        _admin.TypeAll(
            Upgrade, "config set mon osd_pool_default_flag_ec_optimizations true", "osd erasure-code-profile set wide k=4",
            "osd erasure-code-profile set other plugin=shec", "osd pool create wide 1 1 erasure wide",
            "osd pool create o 1 1 erasure other");

        var pool = Service.Map.Pool("wide").Pool;
        Assert.Equal([10, 14, 15, 11, 12, 13], pool.ToPgTemp([10, 11, 12, 13, 14, 15]));
        Assert.Equal([10, 11, 12, 13, 14, 15], pool.FromPgTemp([10, 14, 15, 11, 12, 13]));
        _admin.Type("osd pool set wide allow_ec_optimizations false", Errno.Invalid);
        _admin.Type("osd pool set o allow_ec_optimizations true", Errno.Invalid);
        _admin.Type("osd pool set plain allow_ec_optimizations true", Errno.Invalid);
    }

    [Fact]
    public void A_pg_temp_is_stored_as_typed_and_an_old_client_fetches_it_with_the_shards()
    {
        _admin.TypeAll(Upgrade, "osd pool set coded allow_ec_optimizations true", "osd create", "osd create", "osd create", "osd create");
        Service.Pending.NewUpClient[0] = EntityAddressVector.Empty; // An entry whose OSDs are all down would be removed.
        _admin.Type("osd pg-temp 2.0 0 1 2 3");

        _admin.Run("osd getmap");

        var map = new WireReader(_admin.All<MMonCommandAck>()[^1].Data.Span).Read<OsdMap>();
        var stored = Assert.Single(map.Client.PgTemp).Value;
        Assert.Equal([0, 1, 2, 3], stored);
        Assert.Equal([0, 3, 1, 2], map.Pool("coded").Pool.FromPgTemp([.. stored]));
    }

    [Theory]
    [InlineData(Features.Pacific, PgPool.PacificVersion)]
    [InlineData(Features.Client, PgPool.TentacleVersion)]
    [InlineData(Features.Tentacle, PgPool.TentacleVersion)]
    public void Each_client_gets_pools_in_an_encoding_that_it_supports(Features client, byte version)
    {
        _admin.Type(Upgrade);

        var sent = new WireReader(MessageCodec.EncodeFront(new MapDistributor(Service).MapsFrom(0), client));

        var map = new WireReader(MOSDMap.Decode(ref sent, MOSDMap.KindOf.Version).Maps.Values.Single()).Read<OsdMap>();
        Assert.Equal([version, version], map.Client.Pools.Values.Select(static pool => pool.StructVersion));
    }

    [Theory]
    [InlineData("plugin=isa k=5 m=3")]
    [InlineData("""{"plugin": "isa", "k": 5, "m":"3"}""")]
    public void A_profile_takes_its_missing_keys_from_the_default_profile_option(string value)
    {
        _admin.Run(new { prefix = "config set", who = "mon", name = "osd_pool_default_erasure_code_profile", value });
        _admin.Type("osd erasure-code-profile set mine m=1");

        Assert.Matches("k=5\nm=1\nplugin=isa", _admin.Type("osd erasure-code-profile get mine"));
    }
}
