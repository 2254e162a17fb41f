using System.Text;
using MgrPlatform.Modules.Control.Lifecycle.Calls;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class CephOutputTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("one", "one\n")]
    [InlineData("one\n", "one\n")]
    [InlineData("\none\n\n\ntwo\n\n", "one\ntwo\n")]
    [InlineData("\n\n", "")]
    public void Empty_lines_are_dropped_and_the_output_ends_with_a_newline(string given, string expected) =>
        Assert.Equal(expected, Encoding.UTF8.GetString(CephOutput.Normalize(Encoding.UTF8.GetBytes(given)).Span));
}
