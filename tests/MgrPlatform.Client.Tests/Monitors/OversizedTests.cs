using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Client.Tests.Monitors;

public sealed class OversizedTests
{
    private static readonly TimeSpan Later = TimeSpan.FromMinutes(5);

    [Fact]
    public void An_oversized_reply_fails_the_pending_command()
    {
        var harness = new MachineHarness().Connect().Step(new MonitorClientInput.CommandGiven(1, "{}", default, Later));

        harness.Close(1, CloseKind.Oversized);

        Assert.Equal(-Errno.TooLong, harness.Last.OfType<MonitorClientEffect.Replied>().Single().Result.Code);
    }

    [Fact]
    public void A_command_that_the_monitor_would_refuse_to_read_is_not_sent()
    {
        var input = GC.AllocateUninitializedArray<byte>(FrameLimits.Session.Frame);

        var harness = new MachineHarness().Connect().Step(new MonitorClientInput.CommandGiven(1, "{}", input, Later));

        Assert.Equal(-Errno.TooLong, harness.Last.OfType<MonitorClientEffect.Replied>().Single().Result.Code);
        Assert.Empty(harness.Sent);
    }
}
