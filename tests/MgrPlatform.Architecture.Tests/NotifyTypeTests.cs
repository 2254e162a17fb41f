using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Architecture.Tests;

/// <summary>The host and the SDKs list the notification types by hand, in four languages. The protocol's schema is the reference.</summary>
public sealed class NotifyTypeTests
{
    private const string Constants = "src/MgrPlatform.Modules/Data/Backend/NotifyTypes.cs";

    private static readonly JsonNode Definition =
        JsonNode.Parse(Repository.Read("plugin-sdk/protocol/protocol.schema.json"))!["$defs"]!["notify_type"]!;

    private static readonly Dictionary<string, TypeList> Lists = new()
    {
        ["NotifyTypes"] = new(Constants, "class NotifyTypes(.*)", """const string \w+ = "(\w+)";"""),
        ["KnownNotifyTypes"] = new(
            "src/MgrPlatform.Modules/Runs/Declarations/DeclarationReader.cs", @"\] KnownNotifyTypes =(.*?);", @"NotifyTypes\.(\w+)"),
        ["FirstNotifications.Types"] = new(
            "src/MgrPlatform.Modules/Control/Lifecycle/Runs/FirstNotifications.cs", @"\] Types =(.*?);", @"NotifyTypes\.(\w+)")
        {
            // These report a single event, which may never happen, so 'mgrp run' cannot wait for the first one.
            Omitted = ["clog", "command", "perf_schema_update"],
        },
        [".NET NotifyType"] = new(
            "plugin-sdk/dotnet/MgrPlatform.PluginSdk/NotifyType.cs", "class NotifyType(.*)", """const string \w+ = "(\w+)";"""),
        ["JavaScript NotifyType"] = new("plugin-sdk/javascript/index.d.ts", "export type NotifyType =(.*?);", @"'(\w+)'"),
        ["Python NotifyType"] = new("plugin-sdk/python/mgrp_runtime/names.py", @"class NotifyType\((.*?)\n\n\n", """ = "(\w+)"""),
        ["_ALL_NOTIFY_TYPES"] = new("plugin-sdk/python/mgrp_runtime/declarations.py", @"_ALL_NOTIFY_TYPES = \[(.*?)\]", "\"(\\w+)\"")
        {
            // A module without NOTIFY_TYPES gets this list. It stays as it was released, so that such a module meets no new type.
            Omitted = ["perf_schema_update"],
        },
        ["the protocol's README"] = new("plugin-sdk/protocol/README.md", @"\| Notification type \|(.*?)\n\n", @"\n\| `(\w+)` \|"),
    };

    public static TheoryData<string> Names => [.. Lists.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Each_list_has_the_types_of_the_schema(string name)
    {
        var list = Lists[name];
        var text = Regex.Match(Repository.Read(list.Path), list.Extent, RegexOptions.Singleline).Groups[1].Value;
        var listed = Regex.Matches(text, list.Entry).Select(static entry => ValueOf(entry.Groups[1].Value));

        Assert.Equal(Definition["examples"]!.AsArray().GetValues<string>().Order(), listed.Concat(list.Omitted).Order());
    }

    /// <summary>A runner may declare a type of a later release, and the host then only warns.</summary>
    [Fact]
    public void The_schema_accepts_any_string_as_a_type() =>
        Assert.Equal(["description", "type", "examples"], Definition.AsObject().Select(static keyword => keyword.Key));

    /// <summary>The host's lists name its constants.</summary>
    private static string ValueOf(string entry) =>
        char.IsUpper(entry[0]) ? Regex.Match(Repository.Read(Constants), $"""const string {entry} = "(\w+)";""").Groups[1].Value : entry;

    /// <param name="Extent">A pattern whose group is the text of the list.</param>
    /// <param name="Entry">A pattern whose group is one type in that text.</param>
    private sealed record TypeList(string Path, string Extent, string Entry)
    {
        /// <summary>The types that the list must not have.</summary>
        public string[] Omitted { get; init; } = [];
    }
}
