// Types with JSON and validation attributes.
using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using System.Text.Json.Serialization;

public enum Pace { SlowFill, FastFill }

public sealed class MillisecondsConverter : JsonConverter<TimeSpan>
{
    public override TimeSpan Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
        TimeSpan.FromMilliseconds(reader.GetInt64());

    public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) =>
        writer.WriteNumberValue((long)value.TotalMilliseconds);
}

public sealed class Archive
{
    [JsonConverter(typeof(MillisecondsConverter))]
    public TimeSpan KeepFor { get; set; }

    public int Left { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement> Labels { get; set; } = [];
}

[JsonDerivedType(typeof(Robot), "robot")]
public record Drive(int Slots);

public sealed record Robot(int Slots, string Arm) : Drive(Slots);

public sealed class Tape
{
    [Required]
    public string? Label { get; set; }
}

public sealed class Library
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Token { get; set; } = "example";

    [JsonConverter(typeof(JsonStringEnumConverter))]
    public Pace Converted { get; set; }

    [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
    public int Shelves { get; set; } = 5;

    [JsonPropertyName("Opened")]
    public DateOnly Since { get; set; } = new(2026, 1, 31);

    public Drive Drive { get; set; } = new Robot(4, "left");

    [JsonInclude]
    internal int Floor { get; set; } = 2;
}

public sealed record Ticket(DateOnly Due, Drive Drive)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }
}

public sealed class Quota
{
    public long MaxBytes { get; set; }

    public bool IsApproved { get; private set; }
}
