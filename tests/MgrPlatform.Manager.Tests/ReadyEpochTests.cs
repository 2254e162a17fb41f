using MgrPlatform.Manager.Role;

namespace MgrPlatform.Manager.Tests;

public sealed class ReadyEpochTests
{
    [Fact]
    public void The_epoch_that_enables_a_module_is_reported_after_two_good_checks_in_a_row()
    {
        var epoch = new ReadyEpoch();
        epoch.Follow(4);
        epoch.Hold();

        uint After(bool isReady)
        {
            epoch.Check(isReady);
            epoch.Follow(6);
            return epoch.Value;
        }

        Assert.Equal<uint>([4, 4, 4, 4, 6], [After(false), After(true), After(false), After(true), After(true)]);
    }
}
