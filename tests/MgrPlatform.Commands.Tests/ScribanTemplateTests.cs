using System.Text.Json;

namespace MgrPlatform.Commands.Tests;

public sealed class ScribanTemplateTests
{
    private const string Values = """{"pools": [{"name": "b\"{{ 1 }}", "size": 3}, {"name": "a", "size": 2}], "most": 18446744073709551615}""";

    [Theory]
    [InlineData("{{ for p in pools | array.sort 'name' }}{{ p.size + 1 }} {{ end }}", "3 4 ")]
    [InlineData("{{ data.pools[0].name }} {{ most }}", "b\"{{ 1 }} 18446744073709551615")]
    [InlineData("{{ pools[1] | object.to_json }}", """{"name":"a","size":2}""")]
    [InlineData("{{ n = 0; for i in 1..10000; n += 1; end; n }}", "10000")]
    public async Task A_valid_template_is_rendered(string template, string text) => Assert.Equal(text, await RenderAsync(template, 60));

    [Theory]
    [InlineData("a\n{{ for }}", "line(2,")]
    [InlineData("{{ include 'file' }}", "TemplateLoader")]
    [InlineData("{{ while true; end }}", "")]
    [InlineData("{{ for i in 1..999; for j in 1..999; for k in 1..999; end; end; end }}", "")]
    [InlineData("{{ func f; f; end; f }}", "recursive")]
    [InlineData("{{ a = 'x'; while true; a += a; end }}", "")]
    [InlineData("{{ a = [1]; while true; a = array.concat a a; end }}", "")]
    [InlineData("{{ a = []; while true; a[a.size] = 'x' * 1000000; end }}", "")]
    [InlineData("{{ a = []; a[2000000000] = 1 }}", "")]
    [InlineData("{{ [1] * 2000000000 }}", "")]
    [InlineData("{{ 'x' * 1000000000 }}", "")]
    [InlineData("{{ 'x' | string.pad_left 1000000000 }}", "")]
    [InlineData("{{ 1 | math.format 'D999999999' }}", "")]
    [InlineData("{{ a = 'x' * 30000; a | string.replace 'x' a }}", "")]
    [InlineData("{{ a = 'x' * 30000; a | regex.replace 'x' a }}", "")]
    [InlineData("{{ 1..2000000000 | array.reverse }}", "")]
    [InlineData("{{ a = [1]; for i in 1..50; a = [a, a]; end; a | object.to_json }}", "")]
    [InlineData("{{ a = [1]; for i in 1..50; a = [a, a]; end; a }}", "")]
    [InlineData("{{ a = {}; a.a = a; a | object.to_json }}", "")]
    [InlineData("{{ a = 7; while true; a *= a; end }}", "")]
    [InlineData("{{ 'a' * 99 + '!' | regex.match '^(a|aa)+$' }}", "")]
    public async Task An_invalid_or_endless_template_is_refused(string template, string reason)
    {
        var before = GC.GetTotalAllocatedBytes();

        var error = await Assert.ThrowsAsync<CommandException>(() => RenderAsync(template, reason.Length > 0 ? 60 : 0.5));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.InRange(GC.GetTotalAllocatedBytes() - before, 0, 1L << 30); // The tests beside it count too.
    }

    private static Task<string> RenderAsync(string template, double seconds) =>
        ScribanTemplate.RenderAsync(template, JsonElement.Parse(Values), TimeSpan.FromSeconds(seconds), 128 << 20)
            .WaitAsync(TimeSpan.FromSeconds(60));
}
