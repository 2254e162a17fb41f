using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Tests.Options;

/// <summary>What Ceph's dashboard writes when it saves a module's form.</summary>
public sealed class OptionFormTests
{
    private static readonly OptionTable Declared = new("hello",
    [
        new("port", "int", null, "", "", null, null, [], [], [], Runtime: true),
        new("level", "int", 3, "", "", null, null, [], [], [], Runtime: true),
    ]);

    [Theory]
    [InlineData("sandbox", "", null, null, true)]
    [InlineData("sandbox", "on", "on", "on", true)]
    [InlineData("sandbox", "", "on", null, false)]
    [InlineData("memory_mib", "", null, null, true)]
    [InlineData("memory_mib", "None", "512", null, false)]
    [InlineData("memory_mib", "256", "512", "256", false)]
    [InlineData("command_deadline_s", "30.0", "30.000000", "30.000000", true)]
    public void The_sandbox_and_the_limits_are_written_only_if_they_change(
        string name, string text, string? stored, string? expected, bool isRedundant)
    {
        Assert.Equal(new OptionChange(expected, isRedundant), OptionChange.Of("hello", Declared, name, text, stored));
        Assert.Equal(new OptionChange(expected, isRedundant), OptionChange.Of("hello", null, name, text, stored));
    }

    [Fact]
    public void An_empty_field_without_a_default_stays_unset() => Assert.Null(OptionChange.Of("hello", Declared, "port", "", null).Text);

    [Theory]
    [InlineData("sandbox", "{broken")]
    [InlineData("sandbox", "enabled")]
    [InlineData("memory_mib", "-1")]
    [InlineData("level", "")]
    [InlineData("unknown", "")]
    public void An_invalid_value_is_refused(string name, string text)
    {
        var error = Assert.Throws<ModuleCallException>(() => OptionChange.Of("hello", Declared, name, text, null));

        Assert.Matches($"option ('{name}'|mgr/hello/{name} )", error.Message);
    }
}
