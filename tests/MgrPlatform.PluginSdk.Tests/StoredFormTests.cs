using System.Text.Json;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>A value is read in the form that it was stored in, whatever the module's level is now.</summary>
public sealed class StoredFormTests
{
    private const string WrappedTicket = """["mgrp:json:1","attributes",{"pool":"rbd","note":"new"}]""";

    private static readonly TimeSpan Month = TimeSpan.FromDays(30);
    private static readonly JsonForm[] Forms = [JsonForm.Plain, JsonForm.Attributes];

    [Theory]
    [InlineData("plain", "plain", """{"time":2592000}""")]
    [InlineData("attributes", "attributes", """{"time":2592000000}""")]
    [InlineData("plain", "attributes", """["mgrp:json:1","attributes",{"time":2592000000}]""")]
    [InlineData("attributes", "plain", """["mgrp:json:1","plain",{"time":2592000}]""")]
    public void A_value_is_read_after_the_level_is_raised_or_lowered(string recorded, string writer, string json)
    {
        var first = JsonForm.Find(recorded)!;

        Assert.Equal(json, new StoredJson(JsonForm.Find(writer)!, first).Write(new Retention(Month))!.ToJsonString());
        Assert.All(Forms, reader => Assert.Equal(Month, new StoredJson(reader, first).Read<Retention>(json)!.Time));
    }

    [Theory]
    [InlineData("""{"time":2592000,"extra":{"owner":"ops"}}""")]
    [InlineData("""{"time":2592000000,"owner":"ops"}""")]
    public void A_value_that_shows_its_form_is_read_whatever_the_record_says(string json) => Assert.All(Forms, form =>
    {
        var policy = new StoredJson(form, form).Read<Policy[]>($"[{json}]")![0];

        Assert.Equal((Month, "owner"), (policy.Time, policy.Extra.Keys.Single()));
    });

    [Fact]
    public void A_removed_member_does_not_change_the_form() => Assert.Equal(
        Month, new StoredJson(JsonForm.Plain, JsonForm.Plain).Read<Policy>("""{"time":2592000,"removed":1,"extra":{}}""")!.Time);

    [Fact]
    public void A_member_is_required_only_in_values_that_were_stored_with_attributes()
    {
        Assert.All(Forms, static form => Assert.Equal(3, new StoredJson(form, JsonForm.Plain).Read<Grown>("{}")!.Copies));
        Assert.Throws<JsonException>(static () => new StoredJson(JsonForm.Attributes, JsonForm.Attributes).Read<Grown>("{}"));
    }

    [Fact]
    public void A_value_without_attributes_is_never_marked() =>
        Assert.Equal("""{"count":1}""", new StoredJson(JsonForm.Attributes, JsonForm.Plain).Write(new { Count = 1 })!.ToJsonString());

    [Theory]
    [InlineData("""["mgrp:json:2","plain",1]""")]
    [InlineData("""["mgrp:json:1","later",1]""")]
    public void An_unknown_marker_is_refused(string json) => Assert.Contains(
        "upgrade mgrp",
        Assert.Throws<JsonException>(() => new StoredJson(JsonForm.Plain, JsonForm.Plain).Read<int>(json)).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("plain")]
    [InlineData("attributes")]
    public void An_assumed_level_stores_every_member_and_the_derived_type(string recorded)
    {
        var stored = new StoredJson(JsonForm.Plain, JsonForm.Find(recorded)!) { KeepsMembers = true };
        var ticket = new Ticket("rbd") { Note = "approved" };
        T? StoreAndRead<T>(object value) => stored.Read<T>(stored.Write(value)!.ToJsonString());

        Assert.Equal(ticket, StoreAndRead<Ticket>(ticket));
        Assert.Equal(ticket, StoreAndRead<Ticket[]>(new object[] { ticket })![0]);
        Assert.Equal(new Robot("left"), StoreAndRead<Drive>(new Robot("left")));
        Assert.Equal(7, StoreAndRead<Tally>(new Tally { Count = 7 })!.Count);
    }

    [Fact]
    public void An_assumed_level_keeps_the_plain_form_where_that_is_complete() => Assert.Equal(
        """{"time":2592000}""",
        new StoredJson(JsonForm.Plain, JsonForm.Plain) { KeepsMembers = true }.Write(new Retention(Month))!.ToJsonString());

    [Fact]
    public void An_assumed_level_reads_a_member_that_was_stored_before_the_type_changed() => Assert.Equal(
        "approved",
        new StoredJson(JsonForm.Plain, JsonForm.Plain) { KeepsMembers = true }
            .Read<Ticket>("""{"pool":"rbd","note":"approved","removed":1}""")!.Note);

    [Theory]
    [InlineData("plain", """{"pool":"rbd"}""", """{"pool":"rbd"}""")]
    [InlineData("plain", """{"pool":"rbd","removed":1}""", """{"pool":"rbd"}""")]
    [InlineData("plain", """["mgrp:json:1","attributes",{"pool":"rbd"}]""", """{"pool":"rbd"}""")]
    [InlineData("plain", """{"pool":"rbd","note":"old"}""", WrappedTicket)]
    [InlineData("plain", """{"pool":"rbd","note":"old","removed":1}""", WrappedTicket)]
    [InlineData("plain", WrappedTicket, WrappedTicket)]
    [InlineData("attributes", """{"pool":"rbd"}""", """{"pool":"rbd","note":"new"}""")]
    public void A_recorded_first_level_stores_the_plain_form_unless_the_data_has_more(string recorded, string before, string after)
    {
        var stored = new StoredJson(JsonForm.Plain, JsonForm.Find(recorded)!) { KeepsMembers = true, KeepsPlainValues = true };

        Assert.Equal(after, stored.Write(stored.Read<Ticket>(before)! with { Note = "new" })!.ToJsonString());
    }

    [Fact]
    public void A_recorded_first_level_keeps_a_derived_type_that_was_stored()
    {
        var stored = new StoredJson(JsonForm.Plain, JsonForm.Plain) { KeepsMembers = true, KeepsPlainValues = true };

        var drive = stored.Read<Drive>("""{"$type":"robot","arm":"left"}""");

        Assert.Equal(new Robot("left"), stored.Read<Drive>(stored.Write(drive)!.ToJsonString()));
    }

    public sealed record Ticket(string Pool)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Note { get; init; }
    }

    [JsonDerivedType(typeof(Robot), "robot")]
    public record Drive;

    public sealed record Robot(string Arm) : Drive;

    public sealed class Tally
    {
        [JsonInclude]
        internal int Count { get; set; }
    }

    public sealed record Retention([property: JsonConverter(typeof(Milliseconds))] TimeSpan Time);

    public sealed class Policy
    {
        [JsonConverter(typeof(Milliseconds))]
        public TimeSpan Time { get; set; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement> Extra { get; set; } = [];
    }

    public sealed class Grown
    {
        [JsonRequired]
        public int Copies { get; set; } = 3;
    }

    public sealed class Milliseconds : JsonConverter<TimeSpan>
    {
        public override TimeSpan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            TimeSpan.FromMilliseconds(reader.GetDouble());

        public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.TotalMilliseconds);
    }
}
