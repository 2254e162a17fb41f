using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Manager.Tests.Term;

public sealed class CommandDispatcherTests : IAsyncDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-desk-").FullName;
    private readonly ServiceProvider _services;
    private readonly ModuleHost _host;

    public CommandDispatcherTests()
    {
        var options = new ModuleHostOptions { StateDirectory = _folder, SdkDirectory = _folder };
        _services = TestModuleHost.Services(options, new MemoryBackend(), TimeProvider.System).BuildServiceProvider();
        _host = _services.GetRequiredService<ModuleHost>();
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_command_for_a_module_that_is_not_loaded_yet_waits_until_loading_finishes()
    {
        var desk = CreateDispatcher(Long);
        var waiting = desk.ExecuteAsync(Request("greet py"), Token);
        Assert.False(waiting.IsCompleted);

        desk.MarkSettled();

        Assert.Equal(-Errno.Invalid, (await waiting).Code);
        Assert.Equal(-Errno.Invalid, (await desk.ExecuteAsync(Request("greet py"), Token)).Code);
    }

    [Fact]
    public async Task A_command_does_not_wait_longer_than_it_is_allowed_to()
    {
        Assert.Equal(-Errno.Invalid, (await CreateDispatcher(TimeSpan.FromMilliseconds(1)).ExecuteAsync(Request("greet py"), Token)).Code);
    }

    [Fact]
    public async Task Commands_over_the_wait_queue_limit_complete_without_waiting()
    {
        var desk = CreateDispatcher(Long);
        var waiting = Enumerable.Range(0, CommandDispatcher.WaitingLimit + 44)
            .Select(_ => desk.ExecuteAsync(Request("greet py"), Token)).ToArray();

        await Task.WhenAll(waiting[CommandDispatcher.WaitingLimit..]);

        Assert.DoesNotContain(waiting[..CommandDispatcher.WaitingLimit], static command => command.IsCompleted);
        desk.MarkSettled();
        await Task.WhenAll(waiting);
    }

    [Fact]
    public async Task Built_in_and_host_commands_do_not_wait_for_modules_to_load()
    {
        var desk = CreateDispatcher(Long);

        Assert.StartsWith("0 pgs", (await desk.ExecuteAsync(Request("pg stat"), Token)).OutputText, StringComparison.Ordinal);
        Assert.Equal(0, (await desk.ExecuteAsync(Request("module ls"), Token)).Code);
    }

    [Fact]
    public async Task Any_caller_can_list_the_built_in_and_host_commands()
    {
        var nobody = new CommandCaller("client.nobody", static _ => false);
        var reply = await CreateDispatcher(Long).ExecuteAsync(Request("get_command_descriptions", nobody), Token);

        var signatures = JsonNode.Parse(reply.OutputText)!.AsObject()
            .Select(static command =>
                string.Join(' ', command.Value!["sig"]!.AsArray().OfType<JsonValue>().Select(static word => word.ToString())))
            .ToArray();
        Assert.Contains("pg dump", signatures);
        Assert.Contains("osd df", signatures);
        Assert.Contains("module ls", signatures);
    }

    [Fact]
    public async Task Built_in_commands_deny_a_caller_without_the_capability()
    {
        var reader = new CommandCaller("client.reader", static asked => asked.Permission == "r");

        Assert.Equal(0, (await CreateDispatcher(Long).ExecuteAsync(Request("pg stat", reader), Token)).Code);
        Assert.Equal(
            -Errno.AccessDenied, (await CreateDispatcher(Long).ExecuteAsync(Request("osd scrub", reader, ("who", "0")), Token)).Code);
    }

    [Fact]
    public async Task Writes_and_refusals_are_audited_without_possible_secrets()
    {
        List<string> lines = [];
        var (audit, reader) = (new CommandAudit(lines.Add), new CommandCaller("client.reader", static asked => asked.Permission == "r"));
        CommandRequest[] requests =
        [
            Request("pg stat", reader),
            Request("osd scrub", reader, ("who", "0")),
            Request("module reload", null, ("module", "a"), ("Password", "word"), ("url", "https://hook/T0"), ("note", "a\n")),
            Request("module reload", CommandCaller.Local with { Origin = "admin socket pid=1 uid=0" }, ("module", "a")),
        ];
        foreach (var request in requests)
        {
            await CreateDispatcher(Long).ExecuteAsync(audit.Watch(request), Token);
        }

        Assert.Equal(
            """
            entity='client.reader' cmd=[{"prefix":"osd scrub","who":"0"}]: access denied
            entity='client.admin' cmd=[{"prefix":"module reload","module":"a","Password":"***","url":"***","note":"***"}]: dispatch
            from='admin socket pid=1 uid=0' entity='admin socket' cmd=[{"prefix":"module reload","module":"a"}]: dispatch
            """,
            string.Join('\n', lines));
    }

    [Fact]
    public async Task Arguments_are_validated_against_the_declaration()
    {
        var result = await CreateDispatcher(Long).ExecuteAsync(Request("osd df", null, ("output_method", "sideways")), Token);

        Assert.Equal(-Errno.Invalid, result.Code);
        Assert.NotEmpty(result.Status);
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static CommandRequest Request(string prefix, CommandCaller? caller = null, params (string Name, string Value)[] arguments)
    {
        var command = new JsonObject { ["prefix"] = prefix };
        foreach (var (name, value) in arguments)
        {
            command[name] = value;
        }

        return new CommandRequest(command, Encoding.UTF8.GetBytes(""), caller ?? CommandCaller.Local);
    }

    private CommandDispatcher CreateDispatcher(TimeSpan timeout)
    {
        var own = new BuiltInCommandExecutor(
            new(static () => default, TimeProvider.System),
            static map => new BuiltInContext(map, UTime.Zero),
            static _ => [],
            static (_, _) => Task.FromResult(CommandResult.Done),
            static (_, _) => Task.FromResult(CommandResult.Success("")),
            static (_, _) => Task.FromResult<DaemonOptions?>(null));
        return new CommandDispatcher(_host, own, timeout, TimeProvider.System);
    }
}
