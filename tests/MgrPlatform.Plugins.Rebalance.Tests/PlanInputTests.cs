using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance.Tests;

public sealed class PlanInputTests
{
    [Theory]
    [InlineData("0", "0 B")]
    [InlineData("1023", "1023 B")]
    [InlineData("500G", "500.0 GiB")]
    [InlineData("1.5tb", "1.5 TiB")]
    [InlineData("2048 MiB", "2.0 GiB")]
    [InlineData("999E", "8.0 EiB")]
    public void Sizes_have_binary_units(string text, string formatted) => Assert.Equal(formatted, ByteSize.Format(ByteSize.Parse(text)));

    [Theory]
    [InlineData("")]
    [InlineData("-1")]
    [InlineData("5X")]
    [InlineData("1.2.3G")]
    public void An_invalid_size_is_refused(string text) =>
        Assert.Equal(-22, Assert.Throws<CommandException>(() => ByteSize.Parse(text)).Errno);

    [Theory]
    [InlineData("nvme", null)]
    [InlineData(null, "missing")]
    public void An_unknown_class_or_pool_is_an_error(string? deviceClass, string? pool)
    {
        var options = new PlanOptions { DeviceClass = deviceClass, Pool = pool };

        var error = Assert.Throws<CommandException>(() => PlanInput.Validate(FakeCluster.Uniform(1).ToModel(), options));

        Assert.Contains($"'{deviceClass}{pool}'", error.Message, StringComparison.Ordinal);
    }
}
