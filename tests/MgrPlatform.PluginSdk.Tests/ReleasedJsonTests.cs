using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Hosting.PlainForm;
using MgrPlatform.TestKit;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class ReleasedJsonTests
{
    private static readonly Dictionary<string, string> Stored = File
        .ReadLines(RepositoryFolder.File("tests/assets/packages/dotnet-values-0.6.0.tsv"))
        .Select(static line => line.Split('\t'))
        .ToDictionary(static cells => cells[0], static cells => cells[1]);

    [Fact]
    public void Values_are_written_as_the_release_wrote_them() => Assert.All(
        ReleasedValues.Unchanged.Concat(ReleasedValues.Replies), static pair => Assert.Equal(Stored[pair.Key], Write(pair.Value)));

    [Fact]
    public void Values_that_the_release_stored_are_read_whole() => Assert.All(
        ReleasedValues.Unchanged.Concat(ReleasedValues.Corrected),
        static pair => Assert.Equal(Write(pair.Value), Write(ReadLike(pair.Value, Stored[pair.Key]))));

    [Fact]
    public void The_plain_form_reproduces_every_value_that_the_release_stored() => Assert.All(
        ReleasedValues.Unchanged.Concat(ReleasedValues.Replies).Concat(ReleasedValues.Corrected),
        static pair => Assert.Equal(Stored[pair.Key], ResultText.Format(JsonForm.Plain.Reproduce(pair.Value), "json")));

    [Fact]
    public void Values_of_both_releases_are_read_if_the_record_or_the_wrapper_names_the_plain_form() => Assert.All(
        ReleasedValues.Unchanged.Concat(ReleasedValues.Corrected),
        static pair => Assert.All(
            [Stored[pair.Key], Write(pair.Value), $"""["mgrp:json:1","plain",{Stored[pair.Key]}]"""],
            json => Assert.Equal(Write(pair.Value), Write(ReadLike(pair.Value, json, JsonForm.Plain)))));

    [Theory]
    [InlineData("date", """{"item1":"2026-01-02","item2":{"2026-03-04":1}}""")]
    [InlineData("converters", """{"speed":"VeryFast","name":"a"}""")]
    public void A_corrected_form_is_written_and_read(string name, string json)
    {
        var value = ReleasedValues.Corrected[name];

        Assert.Equal(json, Write(value));
        Assert.Equal(json, Write(ReadLike(value, json)));
    }

    private static string Write(object? value) => ResultText.Format(ModuleJson.From(value), "json");

    private static object? ReadLike(object value, string json, JsonForm? form = null) =>
        typeof(StoredJson).GetMethod(nameof(StoredJson.Read))!.MakeGenericMethod(value.GetType())
            .Invoke(new StoredJson(form ?? JsonForm.Attributes), [json]);
}
