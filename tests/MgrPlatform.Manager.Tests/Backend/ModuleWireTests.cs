using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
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
            ModuleWire.Commands(Table, Release.Pacific).Select(static command => command.Signature));
        Assert.Equal(
            Table.Entries.Select(static entry => entry.Declaration.Signature),
            ModuleWire.Commands(Table, Release.Quincy).Select(static command => command.Signature));
    }
}
