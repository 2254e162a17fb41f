using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>The values that release 0.6.0 stored as tests/assets/packages/dotnet-values-0.6.0.tsv.</summary>
internal static class ReleasedValues
{
    private static readonly DateTimeOffset Time = new(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(2));

    private enum Speed
    {
        Slow,
        VeryFast,
    }

    [Flags]
    private enum Access
    {
        MayRead = 1,
        MayWrite = 2,
    }

    /// <summary>Values that are written as that release wrote them, and read back.</summary>
    public static Dictionary<string, object> Unchanged => new()
    {
        ["numbers"] = (0.1f, 1e300, double.NaN, float.NegativeInfinity, 1.50m, ulong.MaxValue, (byte)7, (short)-1, 2.0),
        ["texts"] = ("é<\"+😀\n", 'x', new byte[] { 251, 255 }, new Version(1, 2), new Uri("http://a/b%20c"), IPAddress.Loopback),
        ["times"] = (Time, Time.UtcDateTime, TimeSpan.FromSeconds(1.5), new TimeOnly(13, 45), Guid.Empty),
        ["enums"] = (Speed.VeryFast, Access.MayRead | Access.MayWrite, (Access)0),
        ["keys"] = (Map(Speed.VeryFast), Map(-1), Map(true), Map(0.5), Map(Time), Map(Guid.Empty), Map("AbC"), Map(IPAddress.Any)),
        ["collections"] = (new ReadOnlyCollection<int>([1]), new Queue<int>([1, 2]), new ConcurrentBag<int>([1]), Map(1).AsReadOnly()),
        ["pairs"] = (KeyValuePair.Create("a", Speed.Slow), Tuple.Create(1, "b")),
        ["nullable"] = new Nullables(Speed.VeryFast, 0.1f, TimeSpan.FromSeconds(2), Time, new Point(1, 2), (1, 2)),
        ["nulls"] = new Nullables(null, null, null, null, null, null),
        ["json"] = new Raw(JsonElement.Parse("[1.0]"), default, new JsonObject { ["aB"] = 1 }, new() { ["aB"] = double.NaN }),
        ["constructors"] = (new TwoConstructors(1, "b") { Extra = 3 }, new Copying([1, 2])),
        ["setters"] = Counter.At(5),
        ["override"] = new Square(),
    };

    /// <summary>Values that are written as that release wrote them, but that it could not read.</summary>
    public static Dictionary<string, object> Replies => new()
    {
        ["derived"] = new { One = (Shape)new Square(), Many = new List<Shape> { new Square() }, Some = (IEnumerable<Shape>)[new Square()] },
        ["sequences"] = new { Lazy = Enumerable.Range(1, 2).Select(static n => n * 2), Fixed = ImmutableArray.Create(Speed.Slow) },
        ["odd keys"] = new { Points = Map(new Point(1, 2)), Pairs = Map(1).AsEnumerable(), Unnamed = (Speed)9 },
        ["table"] = new { Rows = ResultTable.Of(["a"]).Text("name", static name => name) },
    };

    /// <summary>Values that the release wrote in another form, which is still read.</summary>
    public static Dictionary<string, object> Corrected => new()
    {
        ["date"] = (new DateOnly(2026, 1, 2), Map(new DateOnly(2026, 3, 4))),
        ["converters"] = new Converted(Speed.VeryFast, new Name("a")),
    };

    private static Dictionary<T, int> Map<T>(T key)
        where T : notnull => new() { [key] = 1 };

    private readonly record struct Point(int X, int Y);

    private sealed record Nullables(Speed? Speed, float? Ratio, TimeSpan? Pause, DateTimeOffset? At, Point? Point, (int, int)? Pair);

    private sealed record Raw(JsonElement Element, JsonElement Undefined, JsonNode Node, Dictionary<string, object> Map);

    private sealed record Converted([property: JsonConverter(typeof(JsonStringEnumConverter))] Speed Speed, Name Name);

    [JsonConverter(typeof(NameConverter))]
    private sealed record Name(string Text);

    private sealed record TwoConstructors(int OSDCount, [property: JsonPropertyName("Label")] string Name)
    {
        public TwoConstructors(int count)
            : this(count, "")
        {
        }

        public int Extra { get; init; }
    }

    private sealed class Copying(IEnumerable<int> osds)
    {
        public List<int> Osds { get; } = [.. osds];
    }

    private sealed class Counter
    {
        public int Value { get; private set; }

        public List<int> History { get; } = [0];

        public int Twice => Value * 2;

        [JsonIgnore]
        public required string Secret { get; init; }

        public static Counter At(int value) => new() { Value = value, History = { value }, Secret = "s" };
    }

    private abstract class Shape
    {
        [JsonPropertyName("type")]
        public abstract string Kind { get; }

        [JsonIgnore]
        public virtual string Secret => "";

        public int Id { get; set; } = 1;
    }

    private sealed class Square : Shape
    {
        public override string Kind => "square";

        public override string Secret => "s";

        public int Side { get; set; } = 2;
    }

    private sealed class NameConverter : JsonConverter<Name>
    {
        public override Name Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Name value, JsonSerializerOptions options) => writer.WriteStringValue(value.Text);
    }
}
