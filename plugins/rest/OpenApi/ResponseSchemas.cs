using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>
/// The JSON schemas of responses. A type is a JSON type, <c>any</c> or the name of an object below. <c>T[]</c> is an array of T,
/// <c>T{}</c> a map with values of T, <c>T?</c> may be null, and <c>T|U</c> is either.
/// </summary>
internal static class ResponseSchemas
{
    /// <summary>The members of each object, as <c>name:type</c>.</summary>
    private static readonly Dictionary<string, string> Objects = new(StringComparer.Ordinal)
    {
        ["Problem"] = "type:string title:string status:integer detail:string error:string errno:integer stdout:string",
        ["CommandResult"] = "retval:integer output:any stdout:string stderr:string",
        ["Command"] = "prefix:string path:string help:string perm:string arguments:Argument[] needs_full_key:boolean shell_only:boolean",
        ["Argument"] = "name:string type:string required:boolean schema:object description:string example:string positional:boolean",
        ["Accepted"] = "request_id:string",
        ["Request"] = "id:string state:string error:boolean error_message:string status:string headline:string requested_at:string "
            + "completed_at:string?",
        ["CrushRule"] = "id:integer name:string ruleset:integer type:string min_size:integer max_size:integer osd_count:integer "
            + "steps:object[]",
        ["CrushRuleSet"] = "id:integer rules:CrushRule[]",
        ["Pool"] = "name:string id:integer size:integer pg_num:integer crush_ruleset:integer min_size:integer pgp_num:integer "
            + "crash_replay_interval:integer hashpspool:boolean full:boolean quota_max_objects:integer quota_max_bytes:integer",
        ["Osd"] = "uuid:string up:boolean in:boolean id:integer reweight:number server:string? pools:integer[] valid_commands:string[] "
            + "public_addr:string cluster_addr:string",
        ["OsdCommands"] = "valid_commands:string[]",
        ["Validity"] = "valid:boolean",
        ["Monitor"] = "name:string rank:integer in_quorum:boolean server:string? addr:string leader:boolean",
        ["Server"] = "hostname:string services:object[] ceph_version:string",
        ["Setting"] = "key:string value:string",
        ["Session"] = "name:string read_only:boolean",
        ["ModuleHost"] = "observed:string[] cli:string commands:string[] reading:string[] built_in:string[]",
        ["Assessment"] = "epoch:integer verdict:string complete:boolean conditions:string[] reasons:object[] steps:object[] "
            + "shards_moved:integer bytes_moved:integer? before:object after:object",
        ["Status"] = "fsid:string health:Health quorum_names:string[] active_manager:string monmap:object mgrmap:object osdmap:object "
            + "fsmap:object pgmap:object age_s:number",
        ["Health"] = "status:string checks:HealthCheck{}",
        ["HealthCheck"] = "severity:string summary:object detail:object[] muted:boolean explanation:string command:string "
            + "remedy:string module:string",
        ["HostUsage"] = "rack:string host:string osds:any[][]",
        ["FullRatios"] = "nearfull:number? full:number?",
        ["PoolGrowth"] = "id:integer name:string stored:integer room:integer growth_per_day:number? full_at:integer? history:integer[][] "
            + "type:string size:integer pg_num:integer applications:string[] degraded:boolean complete:boolean full:boolean "
            + "max_avail:integer quota_bytes_left:integer? quota_objects_left:integer?",
        ["LogEntry"] = "name:string rank:string addrs:object stamp:string seq:integer channel:string priority:string message:string",
        ["History"] = "time:integer[] series:number[]{}",
        ["Module"] = "name:string version:string language:string state:string reason:string reload_problem:string since:string "
            + "pid:integer? cpu_percent:number rss_bytes:integer calls:integer latency_p99_ms:number restarts:integer last_error:string "
            + "mode:string blocked_by:string condition:string explanation:string source:string hides:string[] source_note:string "
            + "enabled:boolean",
        ["ModuleDetails"] = "name:string version:string description:string state:string mode:string capabilities:object|string "
            + "sandbox:object package:object? limits:object commands:object[] routes:ModuleRoute[] pages:ModulePage[] address:string",
        ["ModuleRoute"] = "method:string path:string desc:string perm:string",
        ["ModulePage"] = "title:string command:string refresh_s:number inputs:string[] sections:PageSection[] arguments:PageArgument{}",
        ["PageArgument"] = "example:string choices:string choices_command:string",
        ["PageSection"] = "view:string title:string command:string args:string{} columns:string[] metric:string jobs:string[] "
            + "thresholds:PageThreshold[] actions:RowAction[] fields:string[] input_label:string output:string",

        // 'from' is a number or a string, but a generated client would read only the first of two types.
        ["PageThreshold"] = "columns:string[] level:string from:any",
        ["RowAction"] = "title:string command:string input:string",
        ["ModuleSchedule"] = "module:string name:string desc:string schedule:string state:string last_run:string? "
            + "last_duration_s:number? last_error:string? next_run:string? waiting_for:string?",
        ["ModuleMetric"] = "name:string type:string help:string unit:string series_count:integer time:integer[] series:number?[]{} "
            + "counts:number?[]{}",
        ["ModuleAction"] = "number:integer time:string trigger:string command:string result:string code:integer message:string",
        ["ModuleLog"] = "start:integer next:integer lines:string[]",
        ["ModuleOption"] = "name:string type:string value:string default:string allowed:string description:string secret:boolean "
            + "is_set:boolean needs_reload:boolean sensitive:boolean",
    };

    /// <summary>What GET returns, by path.</summary>
    private static readonly Dictionary<string, string> Reads = new(StringComparer.Ordinal)
    {
        ["/request"] = "Request[]",
        ["/request/{request_id}"] = "Request",
        ["/cluster/request"] = "Request[]",
        ["/cluster/request/{request_id}"] = "Request",
        ["/cluster/crush_rule"] = "CrushRule[]",
        ["/cluster/crush_rule_set"] = "CrushRuleSet[]",
        ["/cluster/pool"] = "Pool[]|Pool",
        ["/cluster/pool/{id:int}"] = "Pool",
        ["/cluster/osd"] = "Osd[]",
        ["/cluster/osd/command"] = "OsdCommands{}",
        ["/cluster/osd/{id:int}"] = "Osd",
        ["/cluster/osd/{id:int}/command"] = "string[]",
        ["/cluster/osd/{id:int}/command/{command}"] = "Validity",
        ["/cluster/osd_config"] = "boolean{}",
        ["/cluster/mon"] = "Monitor[]",
        ["/cluster/mon/{name}"] = "Monitor",
        ["/cluster/server"] = "Server[]",
        ["/cluster/server/{fqdn}"] = "Server",
        ["/cluster/config"] = "Setting[]",
        ["/cluster/config/{key}"] = "Setting",
        ["/cluster/sync_object"] = "string[]",
        ["/cluster/sync_object/{type}"] = "object",
        ["/cluster/command"] = "Command[]|CommandResult",
        ["/cluster/status"] = "Status",
        ["/cluster/osd_usage"] = "HostUsage[]",
        ["/cluster/full_ratios"] = "FullRatios",
        ["/cluster/pool_growth"] = "PoolGrowth[]",
        ["/cluster/pg_history"] = "History",
        ["/cluster/io_history"] = "History",
        ["/cluster/log"] = "LogEntry[]",
        ["/command"] = "Command[]|CommandResult",
        ["/events"] = "string",
        ["/session"] = "Session",
        ["/module_host"] = "ModuleHost",
        ["/page"] = "ModulePage[]{}",
        ["/module"] = "Module[]",
        ["/module/{name}"] = "ModuleDetails",
        ["/module/{name}/action"] = "ModuleAction[]",
        ["/module/{name}/history"] = "History",
        ["/module/{name}/log"] = "ModuleLog",
        ["/module/{name}/metric"] = "ModuleMetric[]",
        ["/module/{name}/schedule"] = "ModuleSchedule[]",
        ["/module/{name}/option"] = "ModuleOption[]",
        ["/module/{name}/openapi.json"] = "object",
        ["/openapi.json"] = "object",
    };

    public static JsonObject Components() => new(Objects.Keys.Select(static name => KeyValuePair.Create(name, (JsonNode?)Component(name))));

    public static JsonObject Component(string name)
    {
        var schema = ObjectOf(Objects[name]);
        if (name == "Problem")
        {
            schema["required"] = new JsonArray("type", "title", "status", "detail", "error");
        }

        return schema;
    }

    public static JsonObject Of(RestRoute route) => route switch
    {
        { Status: StatusCodes.Status202Accepted } => Of("Accepted"),
        { Path: AssessmentRoute.Path } => Of("Assessment"),
        { Method: "POST" } => Of("CommandResult"),
        _ => Of(Reads[route.Path[RouteScope.Root.Length..]]),
    };

    public static JsonObject Of(string type) => type switch
    {
        _ when type.Split('|') is [var first, var second] => new() { ["oneOf"] = new JsonArray(Of(first), Of(second)) },
        [.. var item, '[', ']'] => new() { ["type"] = "array", ["items"] = Of(item) },
        [.. var value, '{', '}'] => new() { ["type"] = "object", ["additionalProperties"] = Of(value) },
        [.. var plain, '?'] => new() { ["type"] = new JsonArray(plain, "null") },
        [>= 'A' and <= 'Z', ..] => new() { ["$ref"] = $"#/components/schemas/{type}" },
        "any" => [],
        _ => new() { ["type"] = type },
    };

    private static JsonObject ObjectOf(string members)
    {
        var properties = members.Split(' ').Select(static member => member.Split(':'))
            .Select(static member => KeyValuePair.Create(member[0], (JsonNode?)Of(member[1])));
        return new JsonObject { ["type"] = "object", ["properties"] = new JsonObject(properties) };
    }
}
