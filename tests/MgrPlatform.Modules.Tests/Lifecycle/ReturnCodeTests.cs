using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Calls;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class ReturnCodeTests
{
    [Theory]
    [InlineData(2, false, -2)]
    [InlineData(-2, false, -2)]
    [InlineData(0, false, 0)]
    [InlineData(2, true, 2)]
    public void A_positive_errno_is_an_error_except_from_a_module_for_ceph_mgr(int returned, bool isCephPlugin, int expected)
    {
        var response = JsonElement.Parse($$"""{"retval": {{returned}}, "stdout": "", "stderr": "no such pool"}""");

        Assert.Equal(expected, CommandMessages.Read(response, "plain", isCephPlugin)!.Code);
    }
}
