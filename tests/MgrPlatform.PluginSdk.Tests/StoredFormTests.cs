using System.Text.Json;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Hosting.PlainForm;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>A value is read in the form that it was stored in. Clusters have these samples in their stores, so never change one.</summary>
public sealed class StoredFormTests
{
    private const string WrappedTicket = """["mgrp:json:1","attributes",{"pool":"rbd","note":"new"}]""";

    private static readonly TimeSpan Month = TimeSpan.FromDays(30);
    private static readonly JsonForm[] Forms = [JsonForm.Plain, JsonForm.Attributes];

    [Theory]
    [InlineData("plain", """{"time":2592000}""", """["mgrp:json:1","attributes",{"time":2592000000}]""")]
    [InlineData("plain", """["mgrp:json:1","attributes",{"time":2592000000}]""", """["mgrp:json:1","attributes",{"time":2592000000}]""")]
    [InlineData("attributes", """{"time":2592000000}""", """{"time":2592000000}""")]
    [InlineData("attributes", """["mgrp:json:1","plain",{"time":2592000}]""", """{"time":2592000000}""")]
    [InlineData(null, """{"time":2592000000}""", """{"time":2592000000}""")]
    public async Task A_value_is_read_in_its_form_and_written_with_attributes(string? recorded, string stored, string rewritten)
    {
        await using var host = await FakeModuleHost.StartAsync<Empty>(setup => (setup.StoredForm, setup.Store["key"]) = (recorded, stored));
        var store = host.Module.Host.Store;

        Assert.Equal(Month, store.GetJson<Retention>("key")!.Time);
        await store.SetJsonAsync("key", new Retention(Month), TestContext.Current.CancellationToken);

        Assert.Equal(rewritten, store.Get("key"));
    }

    [Fact]
    public Task An_unknown_form_fails_the_load() =>
        Loading.FailsAsync<Empty>("stored in the form 'later'", static setup => setup.StoredForm = "later");

    [Theory]
    [InlineData("""{"time":2592000,"extra":{"owner":"ops"}}""")]
    [InlineData("""{"time":2592000000,"owner":"ops"}""")]
    public void A_value_that_shows_its_form_is_read_whatever_the_record_says(string json) => Assert.All(Forms, form =>
    {
        var policy = new StoredJson(form).Read<Policy[]>($"[{json}]")![0];

        Assert.Equal((Month, "owner"), (policy.Time, policy.Extra.Keys.Single()));
    });

    [Fact]
    public void A_removed_member_does_not_change_the_form() => Assert.Equal(
        Month, new StoredJson(JsonForm.Plain).Read<Policy>("""{"time":2592000,"removed":1,"extra":{}}""")!.Time);

    [Fact]
    public void A_member_is_required_only_in_values_that_were_stored_with_attributes()
    {
        Assert.Equal(3, new StoredJson(JsonForm.Plain).Read<Grown>("{}")!.Copies);
        Assert.Throws<JsonException>(static () => new StoredJson(JsonForm.Attributes).Read<Grown>("{}"));
    }

    [Fact]
    public void A_value_without_attributes_is_never_marked() =>
        Assert.Equal("""{"count":1}""", new StoredJson(JsonForm.Plain).Write(new { Count = 1 })!.ToJsonString());

    [Theory]
    [InlineData("""["mgrp:json:2","plain",1]""")]
    [InlineData("""["mgrp:json:1","later",1]""")]
    public void An_unknown_marker_is_refused(string json) => Assert.Contains(
        "upgrade mgrp",
        Assert.Throws<JsonException>(() => new StoredJson(JsonForm.Plain).Read<int>(json)).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Every_member_and_the_derived_type_are_stored() => Assert.All(Forms, static form =>
    {
        var stored = new StoredJson(form);
        var ticket = new Ticket("rbd") { Note = "approved" };
        T? StoreAndRead<T>(object value) => stored.Read<T>(stored.Write(value)!.ToJsonString());

        Assert.Equal(ticket, StoreAndRead<Ticket>(ticket));
        Assert.Equal(ticket, StoreAndRead<Ticket[]>(new object[] { ticket })![0]);
        Assert.Equal(new Robot("left"), StoreAndRead<Drive>(new Robot("left")));
        Assert.Equal(7, StoreAndRead<Tally>(new Tally { Count = 7 })!.Count);
    });

    [Theory]
    [InlineData("""{"pool":"rbd"}""", null)]
    [InlineData("""{"pool":"rbd","removed":1}""", null)]
    [InlineData("""["mgrp:json:1","attributes",{"pool":"rbd"}]""", null)]
    [InlineData("""{"pool":"rbd","note":"old"}""", "old")]
    [InlineData("""{"pool":"rbd","note":"old","removed":1}""", "old")]
    [InlineData(WrappedTicket, "new")]
    public void A_member_that_the_plain_form_omits_is_read_if_it_was_stored(string json, string? note)
    {
        var stored = new StoredJson(JsonForm.Plain);

        var ticket = stored.Read<Ticket>(json)!;

        Assert.Equal(new Ticket("rbd") { Note = note }, ticket);
        Assert.Equal(WrappedTicket, stored.Write(ticket with { Note = "new" })!.ToJsonString());
    }

    [Fact]
    public void A_derived_type_is_read_if_it_was_stored() =>
        Assert.Equal(new Robot("left"), new StoredJson(JsonForm.Plain).Read<Drive>("""{"$type":"robot","arm":"left"}"""));

    private sealed class Empty : MgrModule;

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
