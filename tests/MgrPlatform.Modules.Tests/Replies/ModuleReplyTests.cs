using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Tests.Packages;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Replies;

/// <summary>Scripts and the CLI of another release read these replies, so their members, order and nulls must not change.</summary>
[Trait("tier", "slow")]
public sealed class ModuleReplyTests
{
    private const string Plain = "from mgr_module import MgrModule\nclass Module(MgrModule): pass\n";

    private const string Complete = """
        from mgr_module import MgrModule
        from mgrp import Counter, Job, JobStep, cron, job, route
        class Module(MgrModule):
            COMMANDS = [{"cmd": "greet name=who,type=CephString", "desc": "Greet", "perm": "r",
                         "arg_help": {"who": {"desc": "A name", "example": "Zoë"}}}]
            MODULE_OPTIONS = [{"name": "greeting", "default": "hello"}]
            NOTIFY_TYPES = ["osd_map"]
            greetings = Counter("greetings_total", "Greetings")
            def handle_command(self, inbuf, command): return 0, "hello", ""
            @route("GET", "/greeting")
            def greeting(self): return "hello"
            @cron("0 0 29 2 *")
            def tick(self): pass
            @job()
            def walk(self, job: Job) -> JobStep: return JobStep.done()
        """;

    private const string Access = """
        "capabilities": {"documents": ["osd_map"], "commands": ["osd set"], "store": ["*"], "remote": ["other"], "options": ["other"],
                         "health": true, "progress": true, "cluster_log": true, "call_routes": true}
        """;

    private const string Limits = """ "limits": {"memory_mib": 200, "processes": 8, "data_mib": 5, "command_deadline_s": 2.5} """;

    private const string Sandbox = """
        "sandbox": {"network": {"connect": [443], "listen": "*"}, "files": {"read": ["/usr/share"]}, "programs": true}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_list_and_the_details_of_modules_in_directories_are_as_recorded()
    {
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, backend) =>
            {
                Write(plugins, "ceph_style", fields: null, Plain);
                Write(plugins, "complete", $"{Access}, {Limits}, \"sandbox\": false", Complete);
                Write(plugins, "confined", $"{Limits}, {Sandbox}", Plain);
                Write(plugins, "failed", fields: null, "raise ValueError('no URL')");
                Write(plugins, "invalid", "\"store_version\": 0", Plain);
                backend.Enable("ceph_style", "complete", "failed", "missing");
            },
            static options => options with { Restarts = options.Restarts with { ProvenAfter = TimeSpan.Zero, Restarts = 0 } });
        await test.CallAsync("module mode", ("module", "complete"), ("mode", "observe"));
        await test.UntilAsync("failed", static status => status.State == ModuleState.Failed, "failed");
        await test.UntilAsync("missing", static status => status.State == ModuleState.Unsupported, "unsupported");
        await UntilWorkingAsync(test, "ceph_style");
        await UntilWorkingAsync(test, "complete");
        await test.UntilAsync("complete", static status => status.DataBytes is not null, "measured");
        await test.CallAsync("greet", ("who", "you"));

        GoldenReply.Check("ls.json", (await test.CallAsync("module ls", ("format", "json"))).OutputText, test.Folder);
        foreach (var module in test.Host.Modules)
        {
            GoldenReply.Check($"info-{module.Name}.json", await InfoAsync(test, module.Name), test.Folder);
        }
    }

    [Fact]
    public async Task The_replies_about_a_package_are_as_recorded()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestPackage.WriteFolder(plugins, "0.1.0"));
        var first = host.Package("1.0.0", fields: $"{Limits}, {Sandbox}");
        var second = host.Package(
            "2.0.0", more: "def migrate_store(self, old): self.set_store('town', 'Bern')",
            fields: $$""" "store_version": 2, "requires": {"mgrp": ">=0.11.0"}, {{Access}}, {{Limits}}""");

        await CheckAsync("dry-run-install.json", "module install --dry-run", first);
        await CheckAsync("install.txt", "module install --no-enable", first);
        await CheckAsync("info-installed.json", "module info hello");

        host.Test.Backend.SetStore(["mgr/hello/city"], "Zürich");
        await CheckAsync("dry-run-upgrade.json", "module upgrade hello --dry-run", second);
        host.Test.Backend.Enable("hello");
        await host.Test.UntilRunningAsync("hello");
        await CheckAsync("upgrade.txt", "module upgrade hello", second);
        await UntilWorkingAsync(host.Test, "hello");
        await host.Test.UntilAsync("hello", static status => status.DataBytes is not null, "measured");
        await CheckAsync("info-upgraded.json", "module info hello");
        await CheckAsync("dry-run-downgrade.json", "module upgrade hello --dry-run --restore-data", first);

        async Task CheckAsync(string file, string words, byte[]? input = null)
        {
            var format = file.EndsWith(".json", StringComparison.Ordinal) ? " --format json" : "";
            GoldenReply.Check(file, await host.AskAsync(words + format, input), host.Test.Folder);
        }
    }

    /// <param name="fields">More fields of its manifest; null for a module without one.</param>
    private static void Write(string plugins, string name, string? fields, string code)
    {
        TestModuleHost.WriteFile(plugins, name, "module.py", code);
        if (fields is not null)
        {
            var manifest = $$"""{"name": "{{name}}", "version": "1.2.3", "description": "<Grüezi>", "language": "python", {{fields}} }""";
            TestModuleHost.WriteFile(plugins, name, "plugin.json", manifest);
        }
    }

    private static async Task<string> InfoAsync(TestModuleHost test, string module) =>
        (await test.CallAsync("module info", ("module", module))).OutputText;

    private static Task<string> UntilWorkingAsync(TestModuleHost test, string module) =>
        Eventually.SeeAsync(() => InfoAsync(test, module), static info => (bool)JsonNode.Parse(info)!["works"]!, $"{module} works", Token);
}
