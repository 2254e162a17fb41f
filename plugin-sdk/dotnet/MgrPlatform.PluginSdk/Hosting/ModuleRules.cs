using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The rules of the module's level, which the host names in <c>initialize</c>.</summary>
internal sealed class ModuleRules
{
    public const string StrictChecks = "strict_checks";
    public const string CheckedConventions = "checked_conventions";

    public ModuleRules(JsonElement initialize)
    {
        HashSet<string> rules = Replies.Member(initialize, "rules") is null
            ? [StrictChecks, CheckedConventions, "json_attributes", "validation_attributes", "request_binding", "command_results",
                "request_charset", "declared_results", "complete_stored_values"]
            : [.. Replies.Texts(initialize, "rules")];
        HasStrictChecks = rules.Contains(StrictChecks);
        Validates = rules.Contains("validation_attributes");
        BindsRequests = rules.Contains("request_binding");
        HasConventions = rules.Contains(CheckedConventions);
        RoutesTakeCommandResults = rules.Contains("command_results");
        RequiresValidText = rules.Contains("request_charset");
        FollowsDeclaredResults = rules.Contains("declared_results");
        Json = rules.Contains("json_attributes") ? JsonForm.Attributes : JsonForm.Plain;
        Stored = new StoredJson(Json, JsonForm.Find(Replies.Text(initialize, "stored_json")) ?? Json)
        {
            KeepsMembers = rules.Contains("complete_stored_values"),
            KeepsPlainValues = Replies.Member(initialize, "keeps_plain_values") is { ValueKind: JsonValueKind.True },
        };
    }

    public bool HasStrictChecks { get; }

    public bool Validates { get; }

    public bool BindsRequests { get; }

    public bool HasConventions { get; }

    public bool RoutesTakeCommandResults { get; }

    public bool RequiresValidText { get; }

    public bool FollowsDeclaredResults { get; }

    /// <summary>The form of replies, and of request bodies without <see cref="BindsRequests"/>.</summary>
    public JsonForm Json { get; }

    public StoredJson Stored { get; }
}
