namespace MgrPlatform.Integration.Tests.RandomInput;

/// <summary>Valid messages of a runner, as the starting points of mutations.</summary>
internal static class RunnerSamples
{
    public const string Manifest = """
        {"name": "noise", "language": "python", "sandbox": false, "capabilities": {
            "documents": ["*"], "commands": ["osd unset"], "store": ["*"], "remote": ["noise.*"], "options": ["planner"],
            "health": true, "progress": true, "cluster_log": true, "rados": true, "call_routes": true}}
        """;

    public const string Declarations = """
        {"commands": [{"cmd": "noise", "desc": "d", "perm": "r", "poll": false},
                      {"cmd": "noise set name=n,type=CephInt,range=0|9 name=pin,type=CephString,goodchars=[a-z],req=false",
                       "desc": "d", "perm": "rw", "secret_args": ["pin"]}],
         "options": [{"name": "period", "type": "secs", "default": 60, "min": 1, "max": 600, "desc": "d", "runtime": true},
                     {"name": "color", "type": "str", "default": "a", "enum_allowed": ["a"], "tags": ["t"], "see_also": ["period"]},
                     {"name": "token", "type": "str", "secret": true}],
         "schedules": [{"name": "job", "desc": "d", "every": "5m", "timeout_s": 60}, {"name": "other", "every_option": "period"},
                       {"name": "nightly", "cron": "*/5 1-3 * * mon", "timezone": "Europe/Berlin"}],
         "metrics": [{"name": "flaps_total", "type": "counter", "help": "h", "labels": ["osd"]},
                     {"name": "wait_seconds", "type": "histogram", "unit": "seconds", "buckets": [1, 2]}],
         "routes": [{"method": "GET", "path": "/osds/{id}", "desc": "d", "perm": "r"}],
         "notify_types": ["command"], "can_run": true, "exports_state": true, "imports_state": true, "warnings": ["w"]}
        """;

    public const string Error = """{"code": -32000, "message": "m", "data": {"errno": -5, "traceback": "t", "file": "f", "line": 1}}""";

    public static readonly Dictionary<string, string> Results = new()
    {
        ["command"] = """
            {"retval": 0, "stdout": "", "stderr": "", "table": {"rows": [["a", 1536, 0.5]],
             "columns": [{"key": "a"}, {"key": "b", "title": "B", "kind": "bytes"}, {"key": "c", "kind": "percent"}]}}
            """,
        ["route"] = """{"status": 200, "headers": {"etag": "1"}, "body_base64": "AA=="}""",
        ["remote"] = """{"value": [1]}""",
        ["shutdown"] = """{"state": {"a": 1}}""",
    };

    public static readonly (string Method, string Parameters)[] Notifications =
    [
        ("log", """{"lines": [{"level": "warning", "message": "m", "name": "noise.sub"}], "dropped": 0}"""),
        ("metrics", """{"series": [{"name": "flaps_total", "labels": ["3"], "value": 5}]}"""),
        ("metrics", """{"series": [{"name": "wait_seconds", "labels": [], "counts": [4, 1, 0], "sum": 1.5}]}"""),
        ("metrics", """{"removed": [{"name": "flaps_total", "labels": ["3"]}]}"""),
    ];

    public static readonly (string Method, string Parameters)[] Requests =
    [
        ("get", """{"name": "osd_map", "have": 1, "changes": true}"""),
        ("get", """{"name": "module_metrics", "have": 0}"""),
        ("get", """{"name": "module_features", "have": 0}"""),
        ("get", """{"name": "devices", "have": 0}"""),
        ("get_counters", """{"have": 3, "prio_limit": 5, "services": ["mds"]}"""),
        ("get_counter_table", "{}"),
        ("get_counter", """{"type": "osd", "id": "0", "path": "osd.op_w", "all": true}"""),
        ("get_perf_schema", """{"type": "osd", "id": "0"}"""),
        ("get_server", """{"hostname": "vm"}"""),
        ("get_metadata", """{"type": "osd", "id": "0", "all": false}"""),
        ("get_daemon_status", """{"type": "rgw", "id": "a"}"""),
        ("get_ceph_option", """{"name": "osd_pool_default_size"}"""),
        ("get_placement", """{"pool": 1, "seed": 0, "draft": {"weights": {"0": 0.5}, "upmap_items": {"1.0": [[0, 1]]}}}"""),
        ("get_placement", """{"pool": 1, "first": 0, "draft": {"compat_weights": {"0": 1.75}}}"""),
        ("get_placement_model", "{}"),
        ("get_fix_reviews", """{"fixes": [{"script": "ceph osd out 2", "kind": "a"}, {"upmaps": {"1.0": [0, 1]}}], "thorough": true}"""),
        ("get_assessment", """{"change": {"script": "ceph osd out 2 && osd crush reweight osd.0 0.5"}, "rebuilds": true}"""),
        ("get_what_if", """{"change": {"out": [2], "reweights": {"0": 0.5}, "rules": {}, "mapped": {"1.0": [0, 1]}}}"""),
        ("get_upmaps", """{"pools": [], "max_deviation": 5, "max_moves": 10, "draft": {"upmap_items": {"1.0": [[0, 1]]}}}"""),
        ("perf_query_add", """
            {"service": "osd", "query": {"key_descriptor": [{"type": "pool_id", "regex": "^(.*)$"}],
             "performance_counter_descriptors": ["ops"], "limit": {"order_by": "ops", "max_count": 100}}}
            """),
        ("perf_query_take", """{"id": 1}"""),
        ("perf_query_remove", """{"id": 1}"""),
        ("get_module_option", """{"module": "planner", "name": "port"}"""),
        ("set_module_option", """{"module": "noise", "name": "period", "value": "5m", "localized": false}"""),
        ("set_module_option", """{"module": "noise", "name": "token", "value": "s3cr3t"}"""),
        ("set_store", """{"key": "k", "value": "text"}"""),
        ("begin_transaction", "{}"),
        ("end_transaction", """{"transaction": 1, "writes": {"k": "text", "other": null}}"""),
        ("set_health_checks", """{"checks": {"N": {"severity": "warning", "summary": "s", "count": 1, "detail": ["d"], "remedy": "r"}}}"""),
        ("progress_update", """{"id": "a", "message": "m", "fraction": 0.5, "add_to_ceph_s": true}"""),
        ("progress_complete", """{"id": "a"}"""),
        ("progress_clear", "{}"),
        ("cluster_log", """{"channel": "cluster", "level": "info", "message": "m"}"""),
        ("set_uri", """{"uri": "urn:noise", "name": "second"}"""),
        ("send_command", """{"target": "mon", "id": "", "cmd": {"prefix": "osd unset", "key": "noout"}, "tag": "t", "trigger": "serve"}"""),
        ("remote", """{"module": "noise", "method": "m", "args": [1], "kwargs": {"a": 1}}"""),
        ("call_route", """
            {"module": "noise", "method": "GET", "path": "/osds/3", "query": {"a": ["b"]}, "headers": {"accept": "*/*"},
             "body_base64": "", "caller": "admin", "may_write": false}
            """),
        ("is_authorized", """{"session": 7, "args": {"pool": "x"}}"""),
        ("render", """{"template": "{{ a + 1 }}", "values": {"a": 1}}"""),
        ("register_client", """{"name": "x", "addresses": "127.0.0.1:0/123", "replace": false}"""),
        ("unregister_client", """{"name": "x", "addresses": "127.0.0.1:0/123"}"""),
    ];
}
