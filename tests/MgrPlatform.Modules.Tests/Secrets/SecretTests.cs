using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Secrets;
using MgrPlatform.Modules.Tests.Host;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Secrets;

public sealed class SecretTests
{
    private const string Value = "s3cr3t-value";
    private const string Set = "module secret set planner token";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_secret_reaches_its_module_and_appears_in_no_operator_output()
    {
        await using var host = await PlannerHost.StartAsync();
        var backend = host.Test.Backend;
        Assert.True((await host.SayAsync(Set, Encoding.UTF8.GetBytes($"\uFEFF{Value}\r\n"))).IsSuccess);
        Assert.Equal(Value, (await host.SayAsync("planner token")).OutputText);
        Assert.Null(await host.Test.Host.ReloadAsync("planner", Token));
        Assert.Equal(Value, (await host.SayAsync("planner token")).OutputText);

        await host.SetAsync("behavior", "login");
        Assert.True((await host.SayAsync("module schedule run planner job")).IsSuccess);
        await host.SetAsync("behavior", "fail");
        await host.SayAsync("module schedule run planner job");
        await host.UntilCheckAsync("MGR_MODULE_SCHEDULE", "rejected: ***");
        await Eventually.SeeAsync(() => host.Test.Logs("planner"), static log => log.Contains("got ***"), "it has logged", Token);

        List<string> shown = [JsonSerializer.Serialize(new { backend.Options, backend.ClusterLog, backend.Checks, backend.Sent })];
        string[] commands = ["options planner", "info planner", "logs planner", "actions planner", "ls", "secret ls", "schedule ls"];
        foreach (var words in commands)
        {
            shown.Add((await host.SayAsync($"module {words} --format plain")).OutputText);
            shown.Add((await host.SayAsync($"module {words} --format json")).OutputText);
        }

        Assert.All(shown, static text => Assert.DoesNotMatch($"{Value}|inner-pin", text));
        Assert.Contains(shown, static text => text.Contains("planner login pin=***", StringComparison.Ordinal));
        Assert.Contains(shown, static text => text.Contains("using ***", StringComparison.Ordinal));
        Assert.Contains(shown, static text => text.Contains("(secret, set)", StringComparison.Ordinal));
        Assert.True((bool)(await host.RowAsync("module options planner", "token"))["secret"]!);
        Assert.DoesNotContain("token", HostOptions.ListedFor(backend.Reported.Single()).Select(static option => option.Name));

        await host.SayAsync("planner renew");
        Assert.Equal("renewed-token", (await host.SayAsync("planner token")).OutputText);
        Assert.DoesNotContain("mgr/planner/token", backend.Options.Keys);
        await host.SayAsync("module secret rm planner token");
        Assert.Equal("", (await host.SayAsync("planner token")).OutputText);
    }

    [Fact]
    public async Task A_value_in_the_configuration_still_works_and_is_reported_until_it_is_replaced()
    {
        await using var host = await PlannerHost.StartAsync();
        await host.SetAsync("token", "from-before");
        Assert.Equal("from-before", (await host.SayAsync("planner token")).OutputText);
        Assert.DoesNotContain("from-before", (await host.SayAsync("module options planner")).OutputText, StringComparison.Ordinal);
        await host.UntilCheckAsync("MGR_MODULE_SECRET", "'ceph module secret set planner token -i FILE'");

        (string Words, byte[] Input, string Error)[] mistakes =
        [
            (Set, [], "the secret is empty"),
            (Set, Encoding.Unicode.GetBytes(Value), "save the file as UTF-8"),
            (Set, new byte[20_000], "at most 16384"),
            ("module secret set planner port", "1"u8.ToArray(), "'port' is not secret"),
            ("module secret set planner tokn", "1"u8.ToArray(), "its secret options are: token"),
        ];
        foreach (var (words, input, error) in mistakes)
        {
            Assert.Contains(error, (await host.SayAsync(words, input)).Status, StringComparison.Ordinal);
        }

        Assert.Contains("'ceph config log'", (await host.SayAsync(Set, Encoding.UTF8.GetBytes(Value))).Status, StringComparison.Ordinal);
        await host.UntilCheckAsync("MGR_MODULE_SECRET", null);
        Assert.Equal(Value, (await host.SayAsync("planner token")).OutputText);

        await host.SayAsync("module schedule pause planner job");
        string[] records = ["mgr/.schedules/planner/job/1", "mgr/.schedules/planner/tick/1"];
        await host.Test.Backend.UntilAsync(backend => records.All(backend.Store.ContainsKey), "the schedules are stored", Eventually.Limit);
        host.Test.Backend.Disable("planner");
        await host.Test.UntilAsync("planner", static status => status.State == ModuleState.Disabled, "disabled");
        Assert.True((await host.SayAsync("module purge planner --yes-i-really-mean-it")).IsSuccess);
        Assert.DoesNotContain(host.Test.Backend.Store.Keys, static key => key.Contains("/planner/", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_stored_sample_of_format_1_is_read_and_another_module_cannot_read_it()
    {
        await using var host = new FakeHost();
        var (key, json) = JsonSerializer.Deserialize<Dictionary<string, string>>(
            await File.ReadAllTextAsync(RepositoryFolder.File("tests/assets/secrets/format-1.json"), Token))!.Single();
        await host.Backend.SetStoreAsync(key, json, Token);
        const string Get = """{"module": "planner", "name": "token"}""";

        var own = await host.CallAsync(host.Add("planner"), "get_module_option", Get);
        var foreign = await host.CallAsync(host.Add("other", new() { Options = ["*"] }), "get_module_option", Get);

        Assert.Equal(("sample-value", null), ((string?)own["value"], (string?)foreign["value"]));
        var secret = new StoredSecret(StoredSecret.CurrentFormat, "sample-value", new DateTimeOffset(2026, 1, 4, 10, 0, 0, TimeSpan.Zero));
        Assert.Equal(json, StoredSecret.Records.Encode(secret));
    }

    [Fact]
    public async Task A_module_that_may_send_every_command_cannot_read_secrets_with_config_key()
    {
        await using var host = new FakeHost();
        host.Backend.Reply = static (_, _) => CommandResult.Success($$"""{"mgr/.secrets/a/b": "{{Value}}", "mgr/a/c": "plain"}""");
        var agent = host.Add("rest", new() { Commands = ["*"] });

        var get = await host.CallAsync(agent, "send_command", """{"cmd": {"prefix": "config-key get", "key": "mgr/.secrets/a/b"}}""");
        var dump = await host.CallAsync(agent, "send_command", """{"cmd": {"prefix": "config-key dump"}}""");

        Assert.Equal((-Errno.AccessDenied, ""), ((int)get["retval"]!, $"{get["stdout"]}"));
        Assert.Equal(["***", "plain"], JsonSerializer.Deserialize<Dictionary<string, string>>($"{dump["stdout"]}")!.Values);
    }

    [Fact]
    public async Task A_module_that_cannot_start_without_its_secret_starts_when_it_is_set()
    {
        const string Source = """
            from mgr_module import MgrModule, Option
            class Module(MgrModule):
                MODULE_OPTIONS = [Option('token', type='str', secret=True)]
                def __init__(self, *args, **kwargs):
                    super().__init__(*args, **kwargs)
                    assert self.get_module_option('token')
            """;
        await using var host = new PlannerHost(await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "planner", "module.py", Source);
            TestModuleHost.WriteFile(plugins, "planner", "plugin.json", """{"name": "planner", "language": "python"}""");
            backend.Enable("planner");
        }));
        await host.Test.UntilAsync("planner", static status => status.State == ModuleState.Failed, "failed");

        var result = await host.SayAsync(Set, Encoding.UTF8.GetBytes(Value));

        Assert.True(result.IsSuccess, result.Status);
        await host.Test.UntilAsync("planner", static status => status.State == ModuleState.Running, "started");
    }

    [Fact]
    public async Task A_secret_of_a_later_format_counts_as_not_set()
    {
        var backend = new MemoryBackend();
        await backend.SetStoreAsync("mgr/.secrets/a/b", """{"format":2,"value":"x","changed":"2026-01-04T10:00:00+00:00"}""", Token);

        Assert.Empty(new ModuleSecrets(backend).GetOptions());
    }

    [Theory]
    [InlineData("""{"commands": [{"cmd": "a name=pin,type=CephString", "secret_args": ["pim"]}]}""", "marks 'pim' as secret")]
    [InlineData("""{"options": [{"name": "sandbox", "secret": true}]}""", "'sandbox' cannot be secret")]
    public void An_invalid_secret_declaration_fails_the_load(string declarations, string problem) => Assert.Contains(
        problem,
        Assert.Throws<FormatException>(() => FakeHost.Declare(JsonElement.Parse(declarations))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_secret_argument_is_refused_when_a_monitor_has_relayed_it()
    {
        var declared = FakeHost.Declare(JsonElement.Parse(
            """{"commands": [{"cmd": "a name=pin,type=CephString,req=false", "secret_args": ["pin"]}]}""")).Commands;
        var entry = CommandTable.Empty.With("m", declared).Table.Find("a")!;
        var monitor = new CommandCaller("mon.", static _ => true);

        Assert.Null(CommandAdmission.Refuse(entry, new CommandRequest(new() { ["prefix"] = "a" }, default, monitor), out _));
        var withSecret = new CommandRequest(new() { ["prefix"] = "a", ["pin"] = "1" }, default, monitor);
        Assert.Equal(-Errno.AccessDenied, CommandAdmission.Refuse(entry, withSecret, out _)!.Code);
    }
}
