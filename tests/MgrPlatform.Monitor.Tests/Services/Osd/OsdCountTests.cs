using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Dispatch;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class OsdCountTests
{
    [Fact]
    public void Only_osds_that_are_up_are_counted_but_node_ls_also_lists_those_that_are_down()
    {
        var leader = new OsdCluster(3).Leader;
        leader.Command("osd down", ("ids", "2"));
        leader.Command("osd new", ("uuid", OsdCluster.Uuid(3).ToString()));
        var call = new CommandCall(leader.Connect("client.admin"), CommandArguments.Parse("""{"format": "json"}"""), default);

        Assert.Equal("""{"h0":1,"h1":1}""", leader.Text("osd count-metadata", ("property", "hostname"), ("format", "json")));
        Assert.Equal("""{"unknown":2}""", leader.Text("osd versions", ("format", "json")));
        Assert.Matches("""osd":\{"unknown":2\}""", DaemonListCommands.Versions(leader.Context, call)().OutputText);
        Assert.Matches("""h2":\[2\]""", DaemonListCommands.Nodes(leader.Context, call)().OutputText);
    }
}
