using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Replies;

/// <summary>The generated readers, with the replies that <see cref="ModuleReplyTests"/> records.</summary>
public sealed class ReplyReaderTests
{
    private static readonly string Folder = RepositoryFolder.File("tests/assets/replies");

    [Theory]
    [InlineData("info-*.json", typeof(ModuleInfoReader))]
    [InlineData("dry-run-*.json", typeof(PackagePreviewReader))]
    public void Every_member_of_a_recorded_reply_can_be_read(string pattern, Type reader)
    {
        var files = Directory.GetFiles(Folder, pattern);

        Assert.NotEmpty(files);
        Assert.All(files, file => ReadAll(Activator.CreateInstance(reader, JsonElement.Parse(File.ReadAllText(file)))));
    }

    [Fact]
    public void Module_info_has_a_member_for_each_list_that_a_feature_reads_from_the_declarations()
    {
        var sections = typeof(DeclarationSection).Assembly.GetTypes()
            .SelectMany(static type => type.GetProperties(BindingFlags.Static | BindingFlags.Public))
            .Where(static member => member.PropertyType == typeof(DeclarationSection))
            .Select(static member => ((DeclarationSection)member.GetValue(null)!).Name).ToList();
        var info = JsonNode.Parse(File.ReadAllText($"{Folder}/info-complete.json"))!;

        Assert.Contains("routes", sections);
        Assert.All(sections, name => Assert.IsType<JsonArray>(info[name]));
    }

    [Fact]
    public void The_reply_of_a_manager_of_0_11_0_can_be_read()
    {
        var info = Info("complete", static json =>
        {
            json["level"] = "0.9";
            Assert.True(json["capabilities"]!.AsObject().Remove("rados_write"));
        });

        ReadAll(info);
        Assert.True(ModuleAccess.FromInfo(info)?.Capabilities is { RadosWrite: false, CallRoutes: true, Commands: ["osd set"] });
    }

    [Fact]
    public void A_module_has_the_access_of_its_manifest_or_all_access_without_one()
    {
        Assert.Contains("connect to port 443", ModuleAccess.FromInfo(Info("confined"))!.Sandbox!.Grants());
        Assert.True(ModuleAccess.FromInfo(Info("ceph_style")) is { Capabilities.IsUnrestricted: true, Sandbox: null });
        Assert.Null(ModuleAccess.FromInfo(Info("invalid")));
        Assert.Null(ModuleAccess.FromInfo(Info("missing")));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("[]")]
    [InlineData("""{"enabled": null, "state": null, "package": 1}""")]
    [InlineData("""{"enabled": "yes", "state": 1, "package": "none"}""")]
    public void A_missing_or_invalid_member_is_an_error_that_names_it(string reply)
    {
        var info = new ModuleInfoReader(JsonElement.Parse(reply));

        Assert.Contains("'enabled'", Assert.Throws<JsonException>(() => info.Enabled).Message, StringComparison.Ordinal);
        Assert.Contains("'state'", Assert.Throws<JsonException>(() => info.State).Message, StringComparison.Ordinal);
        Assert.Contains("'package'", Assert.Throws<JsonException>(() => info.Package).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_member_does_not_affect_the_others() =>
        Assert.Equal("2.0.0", Info("upgraded", static json => json.Remove("state")).Package?.Version);

    [Fact]
    public void The_flags_of_a_rollback_are_null_if_they_are_unknown()
    {
        var package = new ModulePackageData
        {
            Version = "2", Sha256 = "", Signed = null, Signer = null, PreviousVersion = "1", Watched = false, RollbackNeeds = null,
        };

        Assert.EndsWith("\"rollback_needs\":null}", JsonBytes.Text(json => json.WriteValue(package)), StringComparison.Ordinal);
    }

    private static ModuleInfoReader Info(string module, Action<JsonObject>? change = null)
    {
        var json = JsonNode.Parse(File.ReadAllText($"{Folder}/info-{module}.json"))!.AsObject();
        change?.Invoke(json);
        return new ModuleInfoReader(JsonElement.Parse(json.ToJsonString()));
    }

    /// <summary>A reader checks a member only when it is used.</summary>
    private static void ReadAll(object? value)
    {
        var parts = value switch
        {
            IEnumerable<object> items => items,
            IReadOnlyDictionary<string, ModuleArgumentHelpReader> help => help.Values,
            _ when value?.GetType().Assembly == typeof(ModuleInfoReader).Assembly =>
                value.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public).Select(member => member.GetValue(value)),
            _ => [],
        };
        foreach (var part in parts)
        {
            ReadAll(part);
        }
    }
}
