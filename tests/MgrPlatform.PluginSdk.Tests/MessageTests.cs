using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Runner;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class MessageTests
{
    [Theory]
    [InlineData("\"text\"")]
    [InlineData("1.5")]
    [InlineData("true")]
    public void A_scalar_is_sent_however_the_module_has_parsed_it(string json)
    {
        JsonNode?[] values =
        [
            JsonNode.Parse(json),
            JsonSerializer.Deserialize<JsonValue>(json),
            JsonSerializer.Deserialize<JsonNode>(json),
            JsonSerializer.Deserialize<JsonNode>(json, JsonSerializerOptions.Strict),
        ];

        Assert.All(values, value => Assert.Equal(json, Send(value).GetRawText()));
    }

    [Fact]
    public void A_long_text_keeps_the_characters_that_span_its_segments()
    {
        var text = "\"" + string.Concat(Enumerable.Repeat("\U0001F991", 100_000));

        Assert.Equal(text, Send(text).GetString());
    }

    private static JsonElement Send(JsonNode? value) =>
        JsonElement.Parse(Message.Result(1, new JsonObject { ["value"] = value }).Line.Written.Span)
            .GetProperty("result").GetProperty("value");
}
