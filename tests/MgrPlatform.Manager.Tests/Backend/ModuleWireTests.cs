using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Backend;

public sealed class ModuleWireTests
{
    private static readonly CommandTable Table = CommandTable.Empty.With("orchestrator",
    [
        new(
            "orch ls name=service,type=CephString,req=false name=format,req=false,positional=false,strings=plain|json,type=CephChoices",
            "", "r"),
        new("orch ps name=host,type=CephString -- name=refresh,type=CephBool,req=false", "", "r"),
    ]).Table;

    [Fact]
    public void Monitors_before_Ceph_17_get_no_field_that_breaks_their_CLI()
    {
        Assert.Equal(
            [
                "orch ls name=service,type=CephString,req=false name=format,req=false,strings=plain|json,type=CephChoices",
                "orch ps name=host,type=CephString name=refresh,type=CephBool,req=false",
            ],
            Signatures(Table, Monitors(Release.Pacific)));
    }

    [Theory]
    [InlineData(Release.Quincy, MonFeatures.None)]
    [InlineData(Release.Pacific, MonFeatures.MgrpFormat2)]
    public void Monitors_that_adapt_the_field_to_each_client_get_it(Release release, MonFeatures features) =>
        Assert.Equal(Table.Entries.Select(static entry => entry.Declaration.Signature), Signatures(Table, Monitors(release, features)));

    [Theory]
    [InlineData(true, "9223372036854775807")]
    [InlineData(false, "")]
    public void A_range_gets_both_limits_for_Cephs_monitors_unless_its_module_is_Cephs(bool isStrict, string max)
    {
        OptionDeclaration free = new("free", "int", 1, "", "", null, null, [], [], [], Runtime: true);
        ModuleReport report = new("m", true, "", [free, free with { Name = "days", Min = 1 }], []) { HasStrictOptions = isStrict };

        var options = Assert.Single(ModuleWire.Modules([report])).Options;

        Assert.Equal(("1", max, "", ""), (options["days"].Min, options["days"].Max, options["free"].Min, options["free"].Max));
    }

    [Fact]
    public void A_named_argument_is_published_as_optional_because_Cephs_CLI_asserts_that()
    {
        var table = CommandTable.Empty.With("m", [new("m rm name=a,type=CephString -- name=b,type=CephInt", "", "rw")]).Table;

        Assert.Equal(
            ["m rm name=a,type=CephString name=b,type=CephInt,req=false,positional=false"], Signatures(table, Monitors(Release.Tentacle)));
    }

    private static MonMap Monitors(Release release, MonFeatures features = MonFeatures.None) =>
        new() { MinMonRelease = release, PersistentFeatures = features };

    private static IEnumerable<string> Signatures(CommandTable table, MonMap monitors) =>
        ModuleWire.Commands(table, monitors).Select(static command => command.Signature);
}
