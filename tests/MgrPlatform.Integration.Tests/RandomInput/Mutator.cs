using System.Text.Json;

namespace MgrPlatform.Integration.Tests.RandomInput;

/// <summary>Seeded texts, and changes to valid JSON. No text names a host, so nothing leaves the test's cluster.</summary>
internal sealed class Mutator(int seed)
{
    private static readonly string[] Texts =
    [
        "", " ", ".", "..", "/", "a/b", "*", "\0", "a\nb", "\u001b[2J", "é", "😀", "\uffff", "%", "{0}", "{", "}", "{{", "(", "\\", "\"",
        ",", "=", "|", "0", "-1", "1", "4294967295", "99999999999999999999", "1e308", "NaN", "Infinity", "0s", "99999999999w", "9E", "on",
        "true", "osd", "mgr", "0001-01-01T00:00:00Z", "9999-12-31T23:59:59Z", "0 0 31 2 *", "1.0.0-", new('x', 300), new('9', 5000),
    ];

    private static readonly string[] Numbers =
    [
        "0", "1", "2", "-1", "0.5", "1e-300", "1e18", "1e308", "-1e308", "1e999", "2147483647", "-2147483648", "4294967296",
        "9223372036854775807", "-9223372036854775808", "18446744073709551616",
    ];

    private static readonly string[] OtherValues =
    [
        "null", "null", "true", "false", "[]", "{}", "[null]", "[[]]", """{"": null}""", "\"\\ud800\"", """{"\udc00": 1}""",
        new string('[', 58) + new string(']', 58), new string('[', 200) + new string(']', 200),
    ];

    private readonly Random _random = new(seed);

    public int Next() => _random.Next();

    public bool OneIn(int count) => _random.Next(count) == 0;

    public T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    public string Text() => OneIn(8) ? $"{Pick(Texts)}{(char)_random.Next(0x300)}{Pick(Texts)}" : Pick(Texts);

    /// <summary>Replaces a text, truncates it or inserts something.</summary>
    public string MutateText(string text)
    {
        var position = _random.Next(text.Length + 1);
        return _random.Next(3) switch
        {
            0 => Text(),
            1 => text[..position],
            _ => text.Insert(position, Text()),
        };
    }

    /// <summary>Makes one change. It works on text, because a JSON writer refuses repeated names and unpaired surrogates.</summary>
    public string MutateJson(string json) => Mutate(JsonElement.Parse(json));

    private string Mutate(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object when value.GetPropertyCount() > 0 && !OneIn(10) =>
            "{" + MutateOne([.. value.EnumerateObject().Select(static member => new Child(member.Name, member.Value))]) + "}",
        JsonValueKind.Array when value.GetArrayLength() > 0 && !OneIn(10) =>
            "[" + MutateOne([.. value.EnumerateArray().Select(static item => new Child(null, item))]) + "]",
        JsonValueKind.String when !OneIn(3) => JsonSerializer.Serialize(MutateText(value.GetString()!)),
        JsonValueKind.Number when !OneIn(3) => Pick(Numbers),
        _ => OneIn(4) ? JsonSerializer.Serialize(Text()) : Pick(OneIn(4) ? Numbers : OtherValues),
    };

    private string MutateOne(List<Child> children)
    {
        var parts = children.ConvertAll(static child => child.Label + child.Value.GetRawText());
        var index = _random.Next(children.Count);
        var chosen = children[index];
        switch (_random.Next(14))
        {
            case 0:
                parts.RemoveAt(index);
                break;
            case 1:
                parts.Add(parts[index]);
                break;
            case 2 when chosen.Name is not null:
                parts[index] = (chosen with { Name = MutateText(chosen.Name) }).Label + chosen.Value.GetRawText();
                break;
            default:
                parts[index] = chosen.Label + Mutate(chosen.Value);
                break;
        }

        return string.Join(',', parts);
    }

    private sealed record Child(string? Name, JsonElement Value)
    {
        public string Label => Name is null ? "" : JsonSerializer.Serialize(Name) + ":";
    }
}
