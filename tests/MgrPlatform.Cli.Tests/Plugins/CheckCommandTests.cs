using System.Text.Json.Nodes;
using MgrPlatform.Cli.Scaffold;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>The whole program, on a plugin that <c>module new</c> wrote and somebody then broke.</summary>
[Trait("tier", "slow")]
public sealed class CheckCommandTests
{
    private readonly string _folder = Path.Combine(Directory.CreateTempSubdirectory("mgrp-").FullName, "hello");

    public CheckCommandTests() => PluginScaffold.Write(_folder, "python", SdkDirectory.Of("python"));

    private string ManifestFile => Path.Combine(_folder, "plugin.json");

    [Fact]
    public async Task A_plugin_that_runs_is_listed_with_what_it_declares()
    {
        await File.AppendAllTextAsync(
            Path.Combine(_folder, "module.py"),
            """

                import mgrp
                seen = mgrp.Counter("seen_total", "OSDs seen", labels=["host"])

                @mgrp.every("5m")
                def sweep(self):
                    "Look around"

                @mgrp.route("GET", "/osds/{id}")
                def osd(self, request):
                    "Show an OSD"

                @CLIReadCommand("hello find")
                def find(self, name: str, pool: str):
                    "Find something"

                def migrate_store(self):
                    "Not the host's step"

            """,
            TestContext.Current.CancellationToken);

        var manifest = JsonNode.Parse(await File.ReadAllTextAsync(ManifestFile, TestContext.Current.CancellationToken))!;
        manifest["capabilities"]!["documents"]!.AsArray().Add("counters");
        await File.WriteAllTextAsync(ManifestFile, manifest.ToJsonString(), TestContext.Current.CancellationToken);

        var run = await CheckAsync();

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Equal(["counters"], run.Output.Split("only a manager has '").Skip(1).Select(static note => note.Split('\'')[0]));
        Assert.Contains("  schedule sweep (every 5m)  Look around\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("  route    GET /osds/{id}  [r]  Show an OSD\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("  metric   seen_total (counter, by host)  OSDs seen\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("command  hello ", run.Output, StringComparison.Ordinal);
        Assert.Contains("option   greeting (str, default Hello)", run.Output, StringComparison.Ordinal);
        Assert.Contains("  ran      schedule sweep\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("  ran      command hello\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("  skipped  route GET /osds/{id}: it needs arguments\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("notify   osd_map", run.Output, StringComparison.Ordinal);
        Assert.Contains("warning: the migration step never runs", run.Error, StringComparison.Ordinal);
        Assert.Contains("warning: the command 'hello find' has the argument 'name'", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("'pool'", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_beginning_of_a_stream_is_read_and_an_exception_in_it_is_a_problem()
    {
        TestModuleHost.WriteFile(_folder, "", "module.py", """
            import itertools, tempfile
            from mgr_module import MgrModule
            from mgrp import EventStream, route
            class Module(MgrModule):
                @route("GET", "/endless")
                def endless(self): return itertools.repeat(b"\xffBINARY" * 10000)
                @route("GET", "/file")
                def file(self):
                    file = tempfile.TemporaryFile(dir=self.data_dir)
                    file.truncate(4 << 30)
                    return file
                @route("GET", "/quiet")
                def quiet(self, request): return EventStream(iter(request.cancelled.wait, True))
                @route("GET", "/slow")
                def slow(self, request):
                    while not request.cancelled.wait(0.1): yield "line"
                @route("GET", "/broken")
                def broken(self):
                    yield from [bytes(1 << 20)] * 3
                    raise ValueError("the download broke")
                @route("GET", "/broken-events")
                def broken_events(self): return EventStream(str(1 / number) for number in (1, 0))
            """);

        var run = await CheckAsync();

        Assert.True(run.ExitCode == 1, run.Everything);
        Assert.Equal(
            ["endless", "file", "quiet", "slow"],
            run.Output.Split("  ran      route GET /").Skip(1).Select(static rest => rest.Split('\n')[0]).Order(StringComparer.Ordinal));
        Assert.Matches("(?s)route GET /broken: .*the download broke", run.Everything);
        Assert.Matches("(?s)route GET /broken-events: .*ZeroDivisionError", run.Everything);
        Assert.DoesNotContain("BINARY", run.Everything, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_page_with_an_unknown_metric_fails()
    {
        const string Manifest = """
            {"name": "hello", "language": "python", "pages": [{"title": "Use", "sections": [{"view": "metric", "metric": "used"}]}]}
            """;
        await File.WriteAllTextAsync(Path.Combine(_folder, "plugin.json"), Manifest, TestContext.Current.CancellationToken);
        TestModuleHost.WriteFile(_folder, "", "module.py", "from mgr_module import MgrModule\nclass Module(MgrModule): pass\n");

        var run = await CheckAsync();

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains("shows the metric 'used', which the module does not declare", run.Everything, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_library_without_an_extension_for_this_Python_gets_a_warning()
    {
        const string Old = "cpython-38-x86_64-linux-gnu.so";
        foreach (var file in (string[])[$"lazy/_a.{Old}", $"lazy/_b.{Old}", $"both/_a.{Old}", "both/_a.abi3.so", $"single.{Old}"])
        {
            TestModuleHost.WriteFile(_folder, Path.GetDirectoryName($"site-packages/{file}")!, Path.GetFileName(file), "");
        }

        var run = await CheckAsync();

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Matches("warning: the extensions of lazy, single have no build for Python 3.* may be optional", run.Error);
    }

    [Fact]
    public async Task An_extension_for_another_system_gets_a_warning()
    {
        const string Script = "import sysconfig; print(sysconfig.get_config_var('EXT_SUFFIX'))";
        var suffix = (await ToolRun.RunAsync(_folder, "python3", "-c", Script)).Output.Trim();
        Write($"own/_a{suffix}", []);
        Write("own/_a.cp311-win_amd64.pyd", []);
        Write($"musl/_a{suffix.Replace("-gnu", "-musl", StringComparison.Ordinal)}", []);
        Write("windows/_a.pyd", []);
        Write("macos/_a.abi3.so", [0xCF, 0xFA, 0xED, 0xFE]);

        var run = await CheckAsync();

        Assert.Contains("warning: the extensions of macos, musl, windows have no build", run.Error, StringComparison.Ordinal);

        void Write(string file, byte[] bytes)
        {
            var path = Path.Combine(_folder, "site-packages", file);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllBytes(path, bytes);
        }
    }

    [Fact]
    public async Task A_package_that_a_manager_would_refuse_for_its_platform_fails()
    {
        TestModuleHost.WriteFile(_folder, "site-packages/zq-1.0.dist-info", "WHEEL", "Tag: cp399-abi3-linux_x86_64\n");
        var parent = Path.GetDirectoryName(_folder)!;
        await ToolRun.RunMgrpAsync(parent, "module", "pack", _folder, "--no-build", "--no-check");

        var run = await ToolRun.RunMgrpAsync(parent, "module", "check", Directory.GetFiles(parent, "*.mgrp").Single());

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains("'site-packages/zq-1.0.dist-info/WHEEL' needs Python 3.99 or later", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Python_code_with_the_manifest_of_a_dotnet_module_gets_the_advice_to_correct_the_language()
    {
        var manifest = await File.ReadAllTextAsync(ManifestFile, TestContext.Current.CancellationToken);
        manifest = manifest.Replace("\"python\"", "\"dotnet\"", StringComparison.Ordinal);
        await File.WriteAllTextAsync(ManifestFile, manifest, TestContext.Current.CancellationToken);

        var run = await CheckAsync();

        Assert.Contains("correct 'language'", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_package_is_not_called_a_directory()
    {
        var run = await ToolRun.RunMgrpAsync(_folder, "module", "check", "missing.mgrp");

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains("the package missing.mgrp does not exist", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("require('node:worker_threads');")]
    [InlineData("require('node:child_process').execSync('true');")]
    public async Task An_error_that_only_Jint_has_names_the_reason_for_Jint(string code)
    {
        WriteManifest("""{"name": "hello", "language": "javascript"}""");
        await File.WriteAllTextAsync(Path.Combine(_folder, "index.js"), code, TestContext.Current.CancellationToken);

        var run = await ToolRun.RunMgrpAsync(_folder, "module", "check", _folder, "--node", "/nonexistent/node");

        Assert.Matches("runs on Jint.*Node.js is not used: /nonexistent/node is not installed", run.Error);
    }

    [Fact]
    public async Task An_unknown_document_in_the_manifest_is_reported()
    {
        WriteManifest("""{"name": "hello", "language": "python", "capabilities": {"documents": ["osdmap"]}}""");

        var run = await CheckAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("unknown document 'osdmap'; did you mean 'osd_map'?", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_syntax_error_is_reported_with_file_and_line()
    {
        await File.AppendAllTextAsync(Path.Combine(_folder, "module.py"), "def broken(:\n", TestContext.Current.CancellationToken);
        var lines = File.ReadLines(Path.Combine(_folder, "module.py")).Count();

        var run = await CheckAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"module.py, line {lines}", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_declarations_fail_the_check_although_the_module_runs()
    {
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "module.py"),
            """
            from mgr_module import MgrModule, Option
            class Module(MgrModule):
                COMMANDS = [{"cmd": "hello name=x,type=CephFoo"}, {"cmd": "osd tree"}, {"cmd": "module ls"}, {"cmd": "good"}]
                MODULE_OPTIONS = [Option("size", type="int", default="abc")]
                NOTIFY_TYPES = ["osdmap"]
            """,
            TestContext.Current.CancellationToken);

        var run = await CheckAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("is 'CephFoo'", run.Error, StringComparison.Ordinal);
        Assert.Contains("'osd tree' is a built-in cluster command", run.Error, StringComparison.Ordinal);
        Assert.Contains("'module ls' is already provided by the manager itself", run.Error, StringComparison.Ordinal);
        Assert.Contains("option 'size' has the default 'abc'", run.Error, StringComparison.Ordinal);
        Assert.Contains("unknown notify type 'osdmap'", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("CephFoo", run.Output, StringComparison.Ordinal);
        Assert.Contains("command  good", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_serve_method_that_fails_immediately_fails_the_check()
    {
        await File.AppendAllTextAsync(
            Path.Combine(_folder, "module.py"),
            "\n    def serve(self):\n        self.nonsense()\n",
            TestContext.Current.CancellationToken);

        var run = await CheckAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains(
            "serve failed: AttributeError: 'Module' object has no attribute 'nonsense'", run.Error, StringComparison.Ordinal);
        Assert.Matches(@"module\.py"", line \d+, in serve", run.Error);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_check_waits_for_a_serve_method_that_is_still_starting()
    {
        await File.AppendAllTextAsync(
            Path.Combine(_folder, "module.py"),
            """

                def serve(self):
                    import time
                    end = time.monotonic() + 3
                    while time.monotonic() < end:
                        pass
                    self.nonsense()

            """,
            TestContext.Current.CancellationToken);

        var run = await CheckAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("serve failed: AttributeError", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_new_plugin_is_sandboxed_and_a_denied_operation_names_the_line_to_add()
    {
        var (manifest, token) = (Path.Combine(_folder, "plugin.json"), TestContext.Current.CancellationToken);
        await File.AppendAllTextAsync(
            Path.Combine(_folder, "module.py"),
            "\n    def serve(self):\n        import subprocess\n        subprocess.run(['/bin/true'])\n",
            token);

        var denied = await CheckAsync();
        var text = await File.ReadAllTextAsync(manifest, token);
        await File.WriteAllTextAsync(manifest, text.Insert(1, """ "sandbox": {"programs": true}, """), token);
        var granted = await CheckAsync();

        Assert.Equal(1, denied.ExitCode);
        Assert.Contains("add \"programs\": true to \"sandbox\" in plugin.json", denied.Error, StringComparison.Ordinal);
        Assert.True(granted.ExitCode == 0, granted.Everything);
        Assert.Contains("sandbox  may start programs", granted.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_problem_of_a_manifest_is_a_line_of_its_own()
    {
        WriteManifest("""{"name": "hello", "language": "perl", "colour": 1}""");

        var run = await CheckAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("colour: unknown field; valid fields are name", run.Error, StringComparison.Ordinal);
        Assert.Contains("language: 'perl' is not one of python, javascript, dotnet", run.Error, StringComparison.Ordinal);
        Assert.Equal(2, run.Error.TrimEnd().Split('\n').Length);
    }

    [Fact]
    public async Task A_plugin_with_a_world_writable_file_is_refused()
    {
        File.SetUnixFileMode(Path.Combine(_folder, "module.py"), UnixFileMode.UserRead | UnixFileMode.OtherRead | UnixFileMode.OtherWrite);

        var run = await CheckAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("'chmod go-w' it", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Host_calls_during_module_startup_are_handled()
    {
        WriteManifest(
            """{"name": "hello", "language": "python", "capabilities": {"documents": ["*"], "commands": ["*"], "store": ["*"]}}""");
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "module.py"),
            """
            import time
            from mgr_module import MgrModule
            class Module(MgrModule):
                def __init__(self, *args, **kwargs):
                    super().__init__(*args, **kwargs)
                    assert len(self.get("osd_map")["osds"]) == 3
                    assert self.get("pg_summary")["all"].keys() == {"active+clean"}
                    assert "root default" in self.check_mon_command({"prefix": "osd tree"}).stdout
                    assert self.render_template("{{ a + 1 }}", {"a": 1}) == "2"
                    self.set_store("key", "value")
                    query = {"key_descriptor": [{"type": "pool_id", "regex": "^(.*)$"}], "performance_counter_descriptors": ["ops"]}
                    assert self.get_osd_perf_counters(self.add_osd_perf_query(query)) is not None
                    while not (osds := [group for group in self.get_counter_table()[0] if group["type"] == "osd"]):
                        time.sleep(0.1)
                    assert "osd.op_r" in [counter["path"] for counter in osds[0]["counters"]]
            """,
            TestContext.Current.CancellationToken);

        var run = await CheckAsync();

        Assert.True(run.ExitCode == 0, run.Everything);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_plugin_with_host_isolation_is_checked()
    {
        Directory.Delete(_folder, recursive: true);
        PluginScaffold.Write(_folder, "javascript", SdkDirectory.Of("javascript"));
        WriteManifest("""{"name": "hello", "language": "javascript", "isolation": "host", "capabilities": {"documents": ["osd_map"]}}""");

        var run = await CheckAsync();

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains("(javascript (in host)) runs.", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_module_in_Cephs_directory_can_call_the_progress_module()
    {
        var modules = Path.GetDirectoryName(_folder)!;
        File.Copy(Path.Combine(SdkDirectory.Of("python"), "mgr_module.py"), Path.Combine(modules, "mgr_module.py"));
        Write("progress", "def update(self): pass");
        Write("pg_autoscaler", "def serve(self): self.remote('progress', 'update')");

        var run = await ToolRun.RunMgrpAsync(modules, "module", "check", "pg_autoscaler");

        Assert.True(run.ExitCode == 0, run.Everything);

        void Write(string name, string method) => File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(Path.Combine(modules, name)).FullName, "module.py"),
            $"from mgr_module import MgrModule\nclass Module(MgrModule):\n    {method}\n");
    }

    private Task<ToolRun> CheckAsync() =>
        ToolRun.RunMgrpAsync(_folder, "module", "check", _folder);

    private void WriteManifest(string text) => File.WriteAllText(Path.Combine(_folder, "plugin.json"), text);
}
