using System.Text.Json.Nodes;

namespace MgrPlatform.Architecture.Tests;

/// <summary>Level 0.9 is final. The lists in this class are those of release 0.9.0, and must never be edited.</summary>
public sealed class FinalLevelTests
{
    private const string Table = "plugin-sdk/protocol/levels.json";
    private const string Schema = "plugin-sdk/protocol/manifest.schema.json";

    private static readonly string[] Levels = ["0.6", "0.7", "0.8", "0.9"];

    /// <summary>The level and the name of each rule, and its language if it applies to only one.</summary>
    private static readonly string[] Rules =
    [
        "0.7 strict_command_arguments",
        "0.7 strict_checks",
        "0.7 pack_skips_leftovers",
        "0.7 linked_data_reloads",
        "0.7 libraries_first python",
        "0.7 json_attributes dotnet",
        "0.7 complete_stored_values dotnet",
        "0.7 validation_attributes dotnet",
        "0.8 lost_commands",
        "0.8 deferred_writes",
        "0.8 published_files dotnet",
        "0.8 own_application dotnet",
        "0.8 request_binding dotnet",
        "0.8 checked_conventions dotnet",
        "0.9 exclusive_changes",
        "0.9 undone_migrations",
        "0.9 command_results",
        "0.9 request_charset",
        "0.9 declared_results dotnet",
        "0.9 sdk_mgr_module python",
    ];

    [Fact]
    public void The_table_has_the_released_levels() => AssertFinal(Table, Levels, Read(Table).Select(static level => level.Key));

    [Fact]
    public void The_table_has_the_released_rules_at_their_levels() => AssertFinal(
        Table,
        Rules,
        from level in Read(Table)
        from rule in level.Value!.AsObject()
        select $"{level.Key} {rule.Key} {rule.Value!["language"]}".TrimEnd());

    [Fact]
    public void The_manifest_schema_has_the_released_levels() =>
        AssertFinal(Schema, Levels, Read(Schema)["properties"]!["level"]!["enum"]!.AsArray().Select(static level => $"{level}"));

    private static JsonObject Read(string path) => JsonNode.Parse(Repository.Read(path))!.AsObject();

    private static void AssertFinal(string path, string[] released, IEnumerable<string> entries)
    {
        var present = entries.ToList();
        Assert.True(
            present.SequenceEqual(released),
            $"""
            Level 0.9 is final, so {path} must keep the entries of release 0.9.0, in their order.
            A new behavior gets a new name, flag or manifest field, and not a level or a rule.
            Added: {string.Join(", ", present.Except(released))}
            Removed: {string.Join(", ", released.Except(present))}
            """);
    }
}
