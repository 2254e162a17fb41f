using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Ports;

/// <summary>When the host gives out, keeps and closes a socket. The module evaluates the Python that a test sends.</summary>
[Trait("tier", "slow")]
public sealed class KeptPortTests
{
    private const string Manifest = """{"name": "web", "sandbox": false, "language": "python", "keep_ports": true}""";

    private const string Code = """
        import os, socket, ssl, subprocess
        from mgr_module import CLIWriteCommand, MgrModule
        from mgrp import listen
        from mgrp_runtime.host import current

        held = []

        def take(address, port):
            held.append(listen(address, port))
            return held[-1].getsockname()[1]

        def wrap():
            held.append(ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).wrap_socket(held.pop(), server_side=True))

        def start_child():
            return subprocess.Popen(["cat"], stdin=subprocess.PIPE, pass_fds=[held[-1].fileno()])

        def send_away():
            pair = socket.socketpair()
            socket.send_fds(pair[0], [b"x"], [held[-1].fileno()])
            return pair

        def backlog():
            # For a listening socket, the field tcpi_sacked of TCP_INFO has the backlog.
            return memoryview(held[-1].getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 32)).cast("I")[7]

        class Module(MgrModule):
            @CLIWriteCommand("web")
            def evaluate(self, code: str):
                try:
                    return 0, str(eval(code)), ""
                except OSError as error:
                    return 0, str(error), ""
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_connection_waits_through_a_reload_and_a_crash_and_is_reset_by_a_disable()
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);
        using var served = new TcpClient("127.0.0.1", port);
        using var abandoned = new TcpClient("127.0.0.1", port);

        await ReloadAsync(test);
        await EvaluateAsync(test, "os._exit(1)");
        await test.UntilAsync("web", static status => status is { Restarts: 1, State: ModuleState.Running }, "restarted");
        Assert.Equal(port, await TakeAsync(test, 0));
        await EvaluateAsync(test, "held[0].accept()[0].send(b'x')");
        Assert.Equal("x", await ReadAsync(served));

        test.Backend.Disable("web");
        await Assert.ThrowsAsync<IOException>(() => ReadAsync(abandoned));
        Assert.False(IsOpen(port));
    }

    [Theory]
    [InlineData(false, "refused")]
    [InlineData(true, "connected")]
    public async Task A_port_that_a_stopping_server_has_closed_takes_clients_only_if_a_run_follows(bool reloads, string expected)
    {
        const string Shutdown = """

                def shutdown(self):
                    address = held[0].getsockname()
                    held.pop().close()
                    self.log.warning("a client was %s", "refused" if socket.socket().connect_ex(address) else "connected")
            """;
        await using var test = await StartAsync(Code + Shutdown);
        await TakeAsync(test, 0);

        if (reloads)
        {
            await ReloadAsync(test);
        }
        else
        {
            test.Backend.Disable("web");
        }

        var log = await Eventually.SeeAsync(
            () => test.Logs("web"), static text => text.Contains("a client was", StringComparison.Ordinal), "it has shut down", Token);
        Assert.Contains($"a client was {expected}", log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task A_module_that_has_failed_or_has_a_long_backoff_refuses_clients(int restarts)
    {
        await using var test = await StartAsync(budget: new RestartBudget { Restarts = restarts, FirstDelay = TimeSpan.FromMinutes(1) });
        var port = await TakeAsync(test, 0);

        await EvaluateAsync(test, "os._exit(1)");
        await test.UntilAsync("web", static status => status.State is ModuleState.Failed or ModuleState.Backoff, "down");

        Assert.False(IsOpen(port));
    }

    [Fact]
    public async Task Code_without_the_manifest_field_binds_the_port_by_itself_and_cannot_call_listen()
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);

        test.WriteFile("web", "plugin.json", Manifest.Replace("true", "false", StringComparison.Ordinal));
        await ReloadAsync(test);

        Assert.Equal($"{port}", await EvaluateAsync(test, $"socket.create_server(('127.0.0.1', {port})).getsockname()[1]"));
        Assert.StartsWith("[Errno 13] 'listen' needs", await EvaluateAsync(test, "take('127.0.0.1', 0)"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Code_that_binds_a_kept_port_by_itself_learns_who_holds_it()
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);

        test.WriteFile("web", "module.py", $"{Code}\n    def serve(self): socket.create_server(('127.0.0.1', {port}))");
        await ReloadAsync(test);

        await test.UntilAsync("web", static status => status.LastError.Contains("mgrp keeps 127.", StringComparison.Ordinal), "named");
    }

    [Fact]
    public async Task A_module_can_replace_a_socket_that_it_has_shut_down_and_move_to_another_address()
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);

        await EvaluateAsync(test, "held[0].shutdown(socket.SHUT_RDWR), held.pop().close()");
        await TakeAsync(test, port);
        Assert.True(IsOpen(port));

        await ReloadAsync(test);
        Assert.Equal($"{port}", await EvaluateAsync(test, $"take('', {port})"));
    }

    [Theory]
    [InlineData("start_child()", "'127.0.0.2', 0")]
    [InlineData("start_child()", "'127.0.0.2', PORT")]
    [InlineData("start_child()", "'127.0.0.1', 0")]
    [InlineData("send_away()", "'127.0.0.2', 0")]
    public async Task A_port_that_was_just_passed_on_is_neither_closed_nor_reused_for_the_next_request(string pass, string next)
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);
        var request = next.Replace("PORT", $"{port}", StringComparison.Ordinal);

        await EvaluateAsync(test, $"held.insert(0, {pass}), held.pop().close(), take({request})");

        Assert.True(IsOpen(port));
        Assert.Equal("False", await EvaluateAsync(test, $"held[-1].getsockname() == ('127.0.0.1', {port})"));
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(false, "held.pop().close()")]
    [InlineData(false, "wrap(), held.pop().close()")]
    [InlineData(false, "held.pop().close(), take('127.0.0.2', 0)")]
    [InlineData(true, "take('127.0.0.2', 0)")]
    public async Task A_port_that_a_running_module_has_left_is_closed(bool reloads, string code)
    {
        await using var test = await StartAsync();
        using var waiting = new TcpClient("127.0.0.1", await TakeAsync(test, 0));

        await (reloads ? ReloadAsync(test) : Task.CompletedTask);
        await EvaluateAsync(test, code);

        await Assert.ThrowsAsync<IOException>(() => ReadAsync(waiting));
    }

    [Theory]
    [InlineData("wrap(), held.pop().close()")]
    [InlineData("os.close(held.pop().detach())")]
    [InlineData("held.pop().close(), current()._channel.notify('listener_closed', {'id': 1})")] // As the SDK of mgrp 0.8 does.
    [InlineData("held.insert(0, start_child()), held.pop().close()")]
    public async Task A_run_gets_its_port_again_with_the_waiting_clients_once_it_has_closed_it(string code)
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);
        using var waiting = new TcpClient("127.0.0.1", port);
        Assert.StartsWith("[Errno 98]", await EvaluateAsync(test, $"take('127.0.0.1', {port})"), StringComparison.Ordinal);

        await EvaluateAsync(test, code);

        Assert.Equal(port, await TakeAsync(test, port));
        await EvaluateAsync(test, "held[-1].accept()[0].send(b'x')");
        Assert.Equal("x", await ReadAsync(waiting));
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("held[-1].dup()")]
    [InlineData("start_child()")]
    public async Task A_port_stays_open_while_the_run_has_a_copy_of_its_descriptor(string copy)
    {
        await using var test = await StartAsync();
        using var abandoned = new TcpClient("127.0.0.1", await TakeAsync(test, 0));
        var port = await TakeAsync(test, 0);

        await EvaluateAsync(test, $"held.append({copy}), held[1].close(), held[0].close()");

        await Assert.ThrowsAsync<IOException>(() => ReadAsync(abandoned));
        Assert.True(IsOpen(port));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_backlog_is_restored_when_a_server_has_stopped(bool reloads)
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);
        var full = await EvaluateAsync(test, "backlog()");
        Assert.Equal("5", await EvaluateAsync(test, "held[0].listen(5) or backlog()"));

        await (reloads ? ReloadAsync(test) : EvaluateAsync(test, "held.pop().close()"));
        await TakeAsync(test, port);

        Assert.NotEqual("5", full);
        Assert.Equal(full, await EvaluateAsync(test, "backlog()"));
    }

    [Fact]
    public async Task The_backlog_is_restored_if_the_host_never_saw_the_server_hold_its_socket()
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);
        var full = await EvaluateAsync(test, "backlog()");

        // /proc does not show a descriptor in transit, so the request for another port finds the first one unused.
        await EvaluateAsync(test, "held.extend(send_away()), held[0].close(), take('127.0.0.2', 0)");
        await EvaluateAsync(test, "held.append(socket.socket(fileno=socket.recv_fds(held[2], 1, 1)[1][0]))");
        Assert.Equal("5", await EvaluateAsync(test, "held[-1].listen(5) or backlog()"));
        await EvaluateAsync(test, "held.pop().close()");
        await TakeAsync(test, port);

        Assert.Equal(full, await EvaluateAsync(test, "backlog()"));
    }

    [Fact]
    public async Task A_request_that_cannot_be_met_gets_its_errno_and_reason()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        await using var test = await StartAsync();

        Assert.Equal(
            $"[Errno 98] cannot listen on {other.LocalEndpoint}: Address already in use",
            await EvaluateAsync(test, $"take('localhost', {((IPEndPoint)other.LocalEndpoint).Port})"));
        Assert.Equal("[Errno 22] the port must be a whole number from 0 to 65535", await EvaluateAsync(test, "take('127.0.0.1', 65536)"));
        Assert.Equal("[Errno 22] cannot listen on 'a:b': it is not an IP address", await EvaluateAsync(test, "take('a:b', 0)"));
        Assert.Equal("16", await EvaluateAsync(test, "len({take('127.0.0.1', 0) for _ in range(16)})"));
        Assert.Contains("at most 16 listening sockets", await EvaluateAsync(test, "take('127.0.0.1', 0)"), StringComparison.Ordinal);

        test.WriteFile("web", "module.py", Code + "\ntake('127.0.0.1', 0)");
        Assert.Contains("call it in serve", (await test.CallAsync("module reload", ("module", "web"))).Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_kept_port_is_not_given_to_a_run_whose_sandbox_lacks_it()
    {
        await using var test = await StartAsync();
        var port = await TakeAsync(test, 0);

        test.WriteFile("web", "plugin.json", Manifest.Replace("false", """{"network": {"listen": [9100]}}""", StringComparison.Ordinal));
        await ReloadAsync(test);

        Assert.StartsWith(
            $"[Errno 13] the sandbox does not allow the module to listen on port {port}; to allow it, add",
            await EvaluateAsync(test, $"take('127.0.0.1', {port})"),
            StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_stopping_run_does_not_wait_for_a_command_that_needs_its_successor()
    {
        const string Shutdown = """

                def shutdown(self):
                    from mgr_module import CommandResult
                    result = CommandResult("")
                    self.send_command(result, "mgr", "", '{"prefix": "web", "code": "1"}', "")
                    self.log.warning("%s", result.wait())
            """;
        await using var test = await StartAsync();
        test.WriteFile("web", "plugin.json", Manifest[..^1] + """, "capabilities": {"commands": ["web"]}}""");
        test.WriteFile("web", "module.py", Code + Shutdown);
        await ReloadAsync(test);
        await TakeAsync(test, 0);

        await ReloadAsync(test);
        await TakeAsync(test, 0);

        Assert.Contains("module 'web' is being replaced, and cannot wait for 'web'", test.Logs("web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Neither_a_child_of_the_module_nor_a_new_runner_inherits_the_socket()
    {
        const string ListChild = "subprocess.check_output(['ls', '-l', '/proc/self/fd'], close_fds=False)";
        const string ListOwn = "subprocess.check_output(['ls', '-l', f'/proc/{os.getpid()}/fd'])";
        await using var test = await StartAsync();
        await TakeAsync(test, 0);
        var socket = await EvaluateAsync(test, "os.readlink(f'/proc/self/fd/{held[0].fileno()}')");

        Assert.Equal("True", await EvaluateAsync(test, $"b'{socket}' in {ListOwn}"));
        Assert.Equal("False", await EvaluateAsync(test, $"b'{socket}' in {ListChild}"));
        await ReloadAsync(test);
        Assert.Equal("False", await EvaluateAsync(test, $"b'{socket}' in {ListOwn}"));
    }

    private static async Task<TestModuleHost> StartAsync(string code = Code, RestartBudget? budget = null)
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "web", "plugin.json", Manifest);
                TestModuleHost.WriteFile(plugins, "web", "module.py", code);
                backend.Enable("web");
            },
            options => options with { ScanInterval = TimeSpan.Zero, ForksPython = false, Restarts = budget ?? options.Restarts });
        await test.UntilRunningAsync("web");
        return test;
    }

    private static async Task<string> EvaluateAsync(TestModuleHost test, string code) =>
        (await test.CallAsync("web", ("code", code))).OutputText;

    private static async Task<int> TakeAsync(TestModuleHost test, int port) =>
        int.Parse(await EvaluateAsync(test, $"take('127.0.0.1', {port})"), CultureInfo.InvariantCulture);

    private static async Task ReloadAsync(TestModuleHost test) =>
        Assert.True((await test.CallAsync("module reload", ("module", "web"))).IsSuccess);

    private static async Task<string> ReadAsync(TcpClient client)
    {
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadToEndAsync(Token).WaitAsync(Eventually.Limit, Token);
    }

    private static bool IsOpen(int port) => Record.Exception(() => new TcpClient("127.0.0.1", port).Dispose()) is null;
}
