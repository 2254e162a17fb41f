using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Advice;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Ceph;

/// <summary>The tool towards a real cluster, whose answers are written down here.</summary>
public sealed class ClusterCommandTests : IAsyncDisposable
{
    private readonly ScriptedCluster _cluster = new();
    private readonly MemoryStream _stdout = new();
    private readonly StringWriter _stderr = new();

    [Fact]
    public async Task A_command_is_validated_and_sent_with_typed_arguments()
    {
        var code = await RunAsync("osd", "pool", "create", "x", "8");

        Assert.Equal((0, "made\n", ""), (code, Output, _stderr.ToString()));
        Assert.Equal("""mon. {"prefix":"osd pool create","pool":"x","pg_num":8}""", _cluster.Sent[^1]);
    }

    [Theory]
    [InlineData("find --key k --host=h --debug-ms 0", """{"prefix":"find","key":"k","host":"h"}""")]
    [InlineData("tell osd.0 find --log-file f k --host h", """{"prefix":"find","key":"k","host":"h"}""")]
    [InlineData("find k --key=AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==", """{"prefix":"find","key":"k"}""")]
    [InlineData("osd down 1 --host h --keyfile=f 2", """{"prefix":"osd down","ids":["1","2"]}""")]
    public async Task An_option_goes_to_the_command_only_if_that_has_such_an_argument(string line, string sent)
    {
        await RunAsync(line.Split(' '));

        Assert.EndsWith(sent, _cluster.Sent[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("osd down 1 --key=AQtruncated")]
    [InlineData("health --key=AQtruncated")]
    public async Task A_malformed_key_is_neither_sent_nor_printed(string line)
    {
        var error = await Assert.ThrowsAsync<CommandLineException>(() => RunAsync(line.Split(' ')));

        Assert.DoesNotContain("truncated", error.Message, StringComparison.Ordinal);
        Assert.Equal(["""mon. {"prefix":"get_command_descriptions"}"""], _cluster.Sent);
    }

    [Fact]
    public async Task Piped_commands_run_in_order_and_a_bad_line_affects_only_itself()
    {
        var token = TestContext.Current.CancellationToken;
        var lines =
            "# note\r\n\r\nfind 'a \"b\"' \"c\\\"d\"\r\nfind 'open\n-n client.other osd down 1\nosd pool create x 8\nquit\nversion\n";
        using var input = new StringReader(lines);
        var piped = await PipedCommands.OpenAsync(input, token);

        var code = await new ClusterCommand(_cluster, CephArguments.Parse([]), _stdout, _stderr).RunAsync(piped!, token);

        var commands = _cluster.Sent.Select(static sent => JsonNode.Parse(sent["mon. ".Length..])!).Where((_, at) => at % 2 == 1).ToList();
        Assert.Equal(["find", "osd pool create"], commands.Select(static command => (string?)command["prefix"]));
        Assert.Equal(("a \"b\"", "c\"d"), ((string?)commands[0]["key"], (string?)commands[0]["host"]));
        Assert.Equal((0, "made\n\n"), (code, Output));
        Assert.Matches("^mgrp: .*no closing quote.*\nmgrp: .*cannot select the cluster or the client.*\n$", _stderr.ToString());
    }

    [Fact]
    public async Task A_module_command_is_sent_to_the_manager()
    {
        await RunAsync("fs", "status");

        Assert.Equal("""mon-mgr. {"prefix":"fs status"}""", _cluster.Sent[^1]);
    }

    [Fact]
    public async Task Status_is_sent_without_fetching_command_descriptions()
    {
        await RunAsync("-s", "-f", "json");

        Assert.Equal(["""mon. {"prefix":"status","format":"json"}"""], _cluster.Sent);
        Assert.Equal("\n{\"health\":1}", Output);
    }

    [Fact]
    public async Task Command_descriptions_are_fetched_when_the_cluster_rejects_a_simple_command()
    {
        _cluster.Replies["""{"prefix":"health"}"""] = CommandResult.Failure(Errno.Invalid, "command not known");

        var code = await RunAsync("health");

        Assert.Equal(22, code);
        Assert.Equal(2, _cluster.Sent.Count);
        Assert.StartsWith("no valid command found; ", _stderr.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_goes_to_stderr_with_its_errno_as_exit_code()
    {
        _cluster.Replies["""{"prefix":"osd down","ids":["1"]}"""] = CommandResult.Failure(13, "access denied");

        var code = await RunAsync("osd", "down", "1");

        Assert.Equal((13, "", "Error EACCES: access denied\n"), (code, Output, _stderr.ToString()));
    }

    [Fact]
    public async Task A_typo_gets_the_nearest_command_as_a_suggestion()
    {
        var code = await RunAsync("fs", "statsu");

        Assert.Equal(22, code);
        Assert.Equal(
            "no valid command found; 1 closest matches:\nfs status [<fs>]\nError EINVAL: invalid command; did you mean 'fs status'?\n",
            _stderr.ToString());
    }

    [Theory]
    [InlineData("module ls", "  mgrp sidecar --conf my.conf --dir mgrp-sidecar\n  mgrp ceph --dir mgrp-sidecar module ls\n")]
    [InlineData("module install -i /dev/null", "  mgrp run --conf my.conf --module /dev/null COMMAND\n")]
    [InlineData("module install --url https://me:secret@host.invalid/a", "  mgrp ceph --dir mgrp-sidecar module install ...\n")]
    [InlineData("preview osd out 3", "  mgrp run --conf my.conf preview osd out 3\n")]
    [InlineData("rebalance start", "mgrp-sidecar mgr module enable rebalance\n  mgrp ceph --dir mgrp-sidecar rebalance start\n")]
    [InlineData("module pack hello", "'mgrp module pack' is not a command of the cluster")]
    public async Task With_ceph_mgr_a_command_of_mgrp_gets_Cephs_error_and_then_a_line_that_works(string line, string advice)
    {
        Assert.Equal(22, await RunAsync(["-c", "my.conf", .. line.Split(' ')]));

        var parts = _stderr.ToString().Split("Error EINVAL: invalid command\n");
        Assert.StartsWith("no valid command found; 6 closest matches:\n", parts[0], StringComparison.Ordinal);
        Assert.Contains(advice, parts[1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_advice_knows_every_subcommand_that_cannot_be_a_cluster_command()
    {
        var root = Subcommands.CreateRoot().Subcommands;
        var ofModule = root.Single(static command => command.Name == "module").Subcommands.Where(static command => !command.Hidden);
        var names = RootHelp.Subcommands.Except(["ceph", "help", "mgr", "mon", "module"]);

        Assert.Equal(names.Concat(ofModule.Select(static each => $"module {each.Name}")).Order(), ProgramCommands.Subcommands.Order());
        Assert.Equal(RootHelp.ModuleCommands, ProgramCommands.Advisers);
    }

    [Fact]
    public async Task A_missing_argument_is_reported_as_by_the_ceph_CLI()
    {
        var code = await RunAsync("osd", "pool", "create");

        Assert.Equal(22, code);
        Assert.Equal(
            "Invalid command: missing required parameter pool(<poolname>)\nosd pool create <pool> [<pg_num:int>] :  create pool\n"
            + "Error EINVAL: invalid command\n",
            _stderr.ToString());
    }

    [Fact]
    public async Task For_Reef_and_later_usage_has_the_format_of_their_ceph_CLI()
    {
        await using var reef = new ScriptedCluster { IsReefOrNewer = true };

        await new ClusterCommand(reef, CephArguments.Parse(["osd", "pool", "mode"]), _stdout, _stderr)
            .RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal(
            "Invalid command: missing required parameter mode(on|off)\nosd pool mode <mode:on|off> [--size <int>] :  mode\n"
            + "Error EINVAL: invalid command\n",
            _stderr.ToString());
    }

    [Fact]
    public async Task A_wildcard_target_prints_the_name_and_reply_of_each_daemon_in_turn()
    {
        _cluster.Replies["""{"prefix":"osd ls","format":"json"}"""] = CommandResult.Success("[0,2]");
        _cluster.Replies["""{"prefix":"version"}"""] = CommandResult.Success("{}\n");

        var code = await RunAsync("tell", "osd.*", "version");

        Assert.Equal((0, "osd.0: {}\nosd.2: {}\n"), (code, Output));
    }

    [Fact]
    public async Task A_template_that_fails_for_one_daemon_does_not_keep_the_command_from_the_others()
    {
        _cluster.Replies["""{"prefix":"osd ls","format":"json"}"""] = CommandResult.Success("[0,2]");
        _cluster.Replies["""{"prefix":"version","format":"json"}"""] = CommandResult.Success("{}\n");

        var code = await RunAsync("tell", "osd.*", "version", "-f", "scriban={{ a.b }}");

        Assert.Equal((2, ""), (code, Output));
        Assert.Matches(@"^osd\.0: .*the command has run.*\nosd\.2: .*the command has run.*\n$", _stderr.ToString());
    }

    [Fact]
    public async Task A_log_is_filtered_by_its_channel()
    {
        _cluster.Log = [("cluster", "one"), ("audit", "two")];

        await RunAsync("-W", "audit");

        Assert.EndsWith("\ntwo\n", Output, StringComparison.Ordinal);
        Assert.DoesNotContain("one", Output, StringComparison.Ordinal);
        Assert.Equal("log-info", _cluster.Sent[^1]);
    }

    [Fact]
    public async Task Help_can_be_asked_of_a_single_daemon()
    {
        var code = await RunAsync("tell", "osd.0", "-h", "version");

        Assert.Equal(0, code);
        Assert.StartsWith("Usage: mgrp ceph tell osd.0 version", Output, StringComparison.Ordinal);
        Assert.Equal("""osd.0 {"prefix":"get_command_descriptions"}""", _cluster.Sent[^1]);
    }

    [Theory]
    [InlineData(true, "  <fs>  The file system\n\nExamples:\n  mgrp ceph fs status home\n")]
    [InlineData(false, "  <fs>  text (optional)\n")]
    public async Task Help_has_the_descriptions_of_arguments_if_a_manager_replies(bool replies, string end)
    {
        _cluster.ManagerReply = !replies ? CommandResult.Failure(Errno.TimedOut, "no manager") : CommandResult.Success("""
            {"cmd000": {"sig": ["fs", "status", {"name": "fs", "type": "CephString", "req": false}],
                        "arg_help": {"fs": {"desc": "The file system", "example": "home"}}}}
            """);

        Assert.Equal(0, await RunAsync("fs", "status", "--help"));
        Assert.EndsWith(end, Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("m rm a b", true, Errno.Invalid)]
    [InlineData("m rm a b", false, Errno.TimedOut)]
    [InlineData("m rm a --group b", true, 0)]
    public async Task The_manager_decides_which_arguments_are_named_if_the_monitors_cannot(string line, bool replies, int code)
    {
        const string Sig = """["m", "rm", {"name": "a", "type": "CephString"}, {"name": "group", "type": "CephString", "req": false}]""";
        _cluster.Replies["""{"prefix":"get_command_descriptions"}"""] =
            CommandResult.Success($$"""{"cmd000": {"sig": {{Sig}}, "flags": 8}, "cmd001": {"sig": ["module", "ls"], "flags": 8} }""");
        _cluster.ManagerReply = replies
            ? CommandResult.Success($$"""{"cmd000": {"sig": {{Sig}}, "named_args": ["group"]} }""")
            : CommandResult.Failure(Errno.TimedOut, "no manager");

        Assert.Equal(code, await RunAsync(line.Split(' ')));

        // The second request is either the command or the question about it.
        Assert.Equal(2, _cluster.Sent.Count);
        Assert.Equal(code == 0, _cluster.Sent[1].Contains("m rm", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_monitor_is_pinged()
    {
        Assert.Equal(0, await RunAsync("ping", "mon.a"));
        Assert.Equal("ping a\n", Output);
        Assert.Equal(1, (await Assert.ThrowsAsync<CommandLineException>(() => RunAsync("ping", "osd.0"))).ExitCode);
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _stdout.DisposeAsync();
        await _stderr.DisposeAsync();
    }

    private string Output => Encoding.UTF8.GetString(_stdout.ToArray());

    private Task<int> RunAsync(params string[] words) =>
        new ClusterCommand(_cluster, CephArguments.Parse(words), _stdout, _stderr).RunAsync(TestContext.Current.CancellationToken);

    private sealed class ScriptedCluster : ICluster
    {
        private const string Descriptions = """
            {
              "cmd000": {"sig": ["osd", "pool", "create", {"name": "pool", "type": "CephPoolname"}, {"name": "pg_num", "type": "CephInt", "req": false}],
                         "help": "create pool", "module": "osd", "perm": "rw", "flags": 0},
              "cmd001": {"sig": ["fs", "status", {"name": "fs", "type": "CephString", "req": false}], "help": "status", "module": "mgr", "perm": "r", "flags": 8},
              "cmd002": {"sig": ["osd", "down", {"name": "ids", "type": "CephString", "n": "N"}], "help": "down", "module": "osd", "perm": "rw", "flags": 0},
              "cmd004": {"sig": ["osd", "pool", "mode", {"name": "mode", "type": "CephChoices", "strings": "on|off"},
                                 {"name": "size", "type": "CephInt", "req": false, "positional": false}], "help": "mode", "module": "osd", "perm": "rw", "flags": 0},
              "cmd005": {"sig": ["find", {"name": "key", "type": "CephString"}, {"name": "host", "type": "CephString", "req": false}],
                         "help": "find", "module": "osd", "perm": "r", "flags": 0},
              "cmd003": {"sig": ["version"], "help": "version", "module": "osd", "perm": "r", "flags": 0}
            }
            """;

        public List<string> Sent { get; } = [];

        public CommandResult? ManagerReply { get; set; }

        public bool IsReefOrNewer { get; init; }

        public bool DescribesNamedArguments => IsReefOrNewer;

        public string Fsid => "scripted";

        public Dictionary<string, CommandResult> Replies { get; } = new()
        {
            ["""{"prefix":"get_command_descriptions"}"""] = CommandResult.Success(Descriptions),
            ["""{"prefix":"osd pool create","pool":"x","pg_num":8}"""] = CommandResult.Success("made\n"),
            ["""{"prefix":"status","format":"json"}"""] = CommandResult.Success("{\"health\":1}"),
        };

        public (string Channel, string Line)[] Log { get; set; } = [];

        public Task<CommandResult> SendAsync(
            CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
        {
            var text = command.ToJsonString();
            Sent.Add($"{target.Type}.{target.Id} {text}");
            var reply = target == TargetedCommand.Manager ? ManagerReply : null;
            return Task.FromResult(reply ?? Replies.GetValueOrDefault(text) ?? CommandResult.Success(""));
        }

        public Task<CommandResult> PingAsync(string monitor, CancellationToken cancellationToken) =>
            Task.FromResult(CommandResult.Success($"ping {monitor}"));

        public Task WatchAsync(string level, Action<string, string> print, CancellationToken cancellationToken)
        {
            Sent.Add($"log-{level}");
            foreach (var (channel, line) in Log)
            {
                print(channel, line);
            }

            return Task.CompletedTask;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
