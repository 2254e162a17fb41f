using MgrPlatform.Manager.Daemons;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Tests.Daemons;

public sealed class SessionCostTests
{
    [Fact]
    public void Option_defaults_that_another_daemon_has_sent_are_not_decoded_again()
    {
        var defaults = Enumerable.Range(0, 1800).ToDictionary(static i => $"option_{i}", static i => $"{i}");
        var index = new DaemonStateIndex(new ServiceRegistry());
        var kind = MMgrOpen.KindOf;
        long allocated = 0;

        for (var osd = 0; osd < 2; osd++)
        {
            var front = MessageCodec.EncodeFront(Reports.Open($"{osd}") with { ConfigDefaults = defaults });
            var before = Allocations.OfThisThread();
            index.Open(Reports.Osd(osd), (MMgrOpen)MessageCodec.Decode(kind.Type, kind.Version, kind.OldestReader, front), 0);
            Assert.Equal("17", index.DefaultsOf(new DaemonKey("osd", $"{osd}"))["option_17"]);
            allocated = Allocations.OfThisThread() - before;
        }

        Assert.InRange(allocated, 0, 8192);
    }
}
