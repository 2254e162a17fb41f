using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class MissingModuleTests
{
    [Fact]
    public async Task With_SkipsMissing_a_missing_module_is_no_error_and_runs_once_it_is_installed()
    {
        await using var test = await TestModuleHost.StartAsync(
            static (_, backend) => backend.Enable("greeter_py"), static options => options with { SkipsMissing = true });
        await test.Host.WhenSettledAsync(TestContext.Current.CancellationToken);

        Assert.Empty(test.Host.Modules);
        Assert.Empty(test.Backend.Checks);
        AddGreeter(test);
        await test.UntilRunningAsync("greeter_py");

        Assert.Contains("hello", (await test.CallAsync("greet py")).OutputText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_module_is_reported_in_health_and_command_errors_until_it_is_installed()
    {
        await using var test = await TestModuleHost.StartAsync(
            static (_, backend) => backend.Enable("greeter_py", "balancer"),
            static options => options with { SkipsMissing = true, IsMissed = static name => name != "balancer" });
        test.Host.SetClusterCommands(Described("greet py", CommandFlags.Manager));

        await Eventually.SeeAsync(
            () => test.Backend.Checks, static checks => checks.Count > 0, "health names it", TestContext.Current.CancellationToken);
        Assert.Contains("'greeter_py' is enabled, but the active manager mgr.", Text(test), StringComparison.Ordinal);
        Assert.DoesNotContain("balancer", Text(test), StringComparison.Ordinal);
        foreach (var command in (string[])["greet py", "osd slow ls"])
        {
            var reply = await test.CallAsync(command);
            Assert.Equal(-Errno.NotSupported, reply.Code);
            Assert.Contains($"the command '{command}'. Enabled but missing: greeter_py.", reply.Status, StringComparison.Ordinal);
        }

        Assert.NotNull(test.Host.Commands.Find("greet py")); // Clients go on sending it here.
        AddGreeter(test);
        await test.UntilRunningAsync("greeter_py");
        Assert.Contains("hello", (await test.CallAsync("greet py")).OutputText, StringComparison.Ordinal);
        await Eventually.SeeAsync(
            () => test.Backend.Checks, static checks => checks.Count == 0, "health is well", TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Commands_of_the_previous_manager_are_reported_even_if_no_module_changes_after_they_arrive()
    {
        var token = TestContext.Current.CancellationToken;
        await using var test = await TestModuleHost.StartAsync(
            static (_, backend) => backend.Enable("greeter_py"),
            static options => options with { SkipsMissing = true, IsMissed = static _ => true });
        await test.Host.WhenSettledAsync(token);
        var isReported = false;
        test.Backend.Reporting = () => Volatile.Write(ref isReported, test.Host.Commands.Find("greet py") is not null);

        test.Host.SetClusterCommands(Described("greet py", CommandFlags.Manager));

        await Eventually.SeeAsync(() => Volatile.Read(ref isReported), static seen => seen, "a report includes the command", token);
    }

    [Fact]
    public async Task Health_does_not_advise_installing_a_package_that_is_installed_but_unusable()
    {
        var token = TestContext.Current.CancellationToken;
        await using var test = await TestModuleHost.StartAsync(
            (_, backend) =>
            {
                backend.SetStoreAsync(PackageRecords.ModulePrefix + "hello", "damaged", token);
                backend.Enable("hello");
            },
            static options => options with { SkipsMissing = true, IsMissed = static _ => true });

        var checks = await Eventually.SeeAsync(
            () => test.Backend.Checks, static checks => checks.ContainsKey("MGR_MODULE_MISSING"), "health names it", token);

        Assert.StartsWith("Module 'hello' is installed as a package, but", checks["MGR_MODULE_MISSING"].Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_module_cannot_override_a_monitor_command_and_the_conflict_is_reported(bool areKnownFirst)
    {
        await using var test = await TestModuleHost.StartAsync(static (plugins, _) => TestModules.Copy("greeter_py", plugins));
        if (areKnownFirst)
        {
            test.Host.SetClusterCommands(Described("greet py", CommandFlags.None));
        }

        test.Backend.Enable("greeter_py");
        await test.UntilRunningAsync("greeter_py");
        test.Host.SetClusterCommands(Described("greet py", CommandFlags.None));

        Assert.Null(test.Host.Commands.Find("greet py"));
        Assert.Contains("'greet py' is a built-in cluster command", test.Module("greeter_py").LastError, StringComparison.Ordinal);
        Assert.Equal("0", (await test.CallAsync("greet py seen")).OutputText);
    }

    [Fact]
    public async Task After_a_failover_the_previous_managers_commands_stay_listed_until_the_modules_have_loaded()
    {
        const string Slow = """
            import time
            from mgr_module import CLIReadCommand, MgrModule
            class Module(MgrModule):
                def __init__(self, *args, **kwargs):
                    super().__init__(*args, **kwargs)
                    while not self.get_store("go"):
                        time.sleep(0.01)
                @CLIReadCommand("slow")
                def slow(self):
                    return 0, "loaded", ""
            """;
        var token = TestContext.Current.CancellationToken;
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "slow", "module.py", Slow);
            backend.Enable("slow");
        });
        test.Host.SetClusterCommands(Described("slow", CommandFlags.Manager).Or(Described("gone", CommandFlags.Manager)));
        await test.Host.StartAsync(token);

        var entry = test.Host.Commands.Find("slow");
        Assert.NotNull(entry);
        Assert.True(test.Host.IsStarting(entry));
        await test.Backend.SetStoreAsync("mgr/slow/go", "yes", token);
        await test.Host.WhenArrivedAsync(entry, token);

        Assert.Equal("loaded\n", (await test.CallAsync("slow")).OutputText);
        await test.Host.WhenSettledAsync(token);
        Assert.Null(test.Host.Commands.Find("gone"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_commands_of_a_disabled_Ceph_module_are_listed_from_the_start(bool hasPreviousManager)
    {
        var token = TestContext.Current.CancellationToken;
        using var door = new TcpListener(IPAddress.Loopback, 0);
        door.Start();
        var module = $"""
            import socket
            from mgr_module import CLIReadCommand, MgrModule
            socket.create_connection(("127.0.0.1", {((IPEndPoint)door.LocalEndpoint).Port})).recv(1)
            class Module(MgrModule):
                @CLIReadCommand("slow")
                def slow(self):
                    return 0, "loaded", ""
            """;
        await using var test = await TestModuleHost.StandByAsync(
            (plugins, _) => TestModuleHost.WriteFile(plugins, "slow", "module.py", module),
            adjust: static options => options with { DescribesDisabled = true });
        if (hasPreviousManager)
        {
            test.Host.SetClusterCommands(Described("slow", CommandFlags.Manager).Or(Described("balancer status", CommandFlags.Manager)));
        }

        await test.Host.StartAsync(token);
        var listed = test.Host.WhenCephCommandsListedAsync(token);
        await test.Host.WhenSettledAsync(token);
        using var loading = await door.AcceptSocketAsync(token).AsTask().WaitAsync(Eventually.Limit, token);

        Assert.Equal(hasPreviousManager, listed.IsCompleted);
        Assert.Equal(hasPreviousManager, test.Host.Commands.Find("slow") is not null);
        await loading.SendAsync(new byte[1], token);
        await listed.WaitAsync(Eventually.Limit, token);
        Assert.NotNull(test.Host.Commands.Find("slow"));
        await Eventually.SeeAsync(
            () => test.Host.Commands.Find("balancer status"), static entry => entry is null, "the previous list is dropped", token);
        Assert.Equal("slow", test.Host.Commands.Find("slow")?.Owner);
    }

    /// <summary>In one step: a copy that pauses between two files would be loaded as it is, and fail.</summary>
    private static void AddGreeter(TestModuleHost test)
    {
        TestModules.Copy("greeter_py", test.Folder);
        Directory.Move(Path.Combine(test.Folder, "greeter_py"), Path.Combine(test.Plugins, "greeter_py"));
    }

    private static CommandTable Described(string prefix, CommandFlags flags)
    {
        var words = string.Join(',', prefix.Split(' ').Select(static word => $"\"{word}\""));
        return CommandDescriptions.FromJson(JsonElement.Parse(
            $$$"""{"cmd000": {"sig": [{{{words}}}], "help": "", "module": "mgr", "perm": "r", "flags": {{{(int)flags}}}}}""")).Table;
    }

    private static string Text(TestModuleHost test) =>
        string.Join('\n', test.Backend.Checks.Values.SelectMany(static check => check.Detail));
}
