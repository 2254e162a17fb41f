using System.Text.Json;

namespace MgrPlatform.Commands.Tests;

public sealed class YamlReplyTests
{
    [Fact]
    public void A_key_or_value_with_a_tab_is_quoted()
    {
        using var reply = JsonDocument.Parse("""{"a\tb": "c\td"}""");

        Assert.Equal("\"a\tb\": \"c\td\"\n", YamlReply.Render(reply.RootElement));
    }
}
