using System.Net;
using System.Net.Sockets;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>What is known of modules before they are enabled, as under ceph-mgr.</summary>
[Collection(AloneCollection.Name)]
public sealed class DisabledModuleTests
{
    private const string Picky = """
        import os
        from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule, Option

        class Module(MgrModule):
            MODULE_OPTIONS = [Option(name='depth', type='int', default=3)]

            @staticmethod
            def can_run():
                return False, 'no such library'

            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                open(os.path.join(self.data_dir, 'made'), 'w').close()

            @CLIReadCommand('picky')
            def picky(self) -> HandleCommandResult:
                return HandleCommandResult(stdout='here')
        """;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_disabled_module_has_known_options_and_its_command_names_the_module_to_enable()
    {
        await using var test = await StartAsync(static plugins => TestModules.Copy("greeter_py", plugins));
        var report = await UntilDescribedAsync(test, "greeter_py");

        Assert.Contains(report.Options, static option => option.Name == "place");
        Assert.Null(test.Module("greeter_py").ProcessId);
        var refusal = await test.CallAsync("greet py");
        Assert.Equal(-Errno.NotSupported, refusal.Code);
        Assert.Equal(
            "Module 'greeter_py' is not enabled/loaded (required by command 'greet py'): "
                + "use `ceph mgr module enable greeter_py` to enable it",
            refusal.Status);

        test.Backend.Enable("greeter_py");
        await test.UntilRunningAsync("greeter_py");
        Assert.Equal(0, (await test.CallAsync("greet py")).Code);

        test.Backend.Disable("greeter_py");
        await test.UntilAsync("greeter_py", static status => status.State == ModuleState.Disabled, "disabled");
        Assert.Equal(-Errno.NotSupported, (await test.CallAsync("greet py")).Code);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_built_dotnet_module_is_described_in_a_child_process_and_source_code_is_not_built()
    {
        var built = await BuiltGreeter.BuildAsync("greeter_inhost", "v1");
        await using var test = await StartAsync(plugins =>
        {
            BuiltGreeter.Install(built, "greeter_inhost", plugins);
            TestModules.Copy("greeter_net", plugins);
        });

        var report = await UntilDescribedAsync(test, "greeter_inhost");
        await test.Host.WhenDescribedAsync(Token);

        Assert.Contains(report.Options, static option => option.Name == "place");
        Assert.DoesNotContain(test.Plugins, await File.ReadAllTextAsync("/proc/self/maps", Token), StringComparison.Ordinal);
        Assert.Equal(("", 0), (test.Module("greeter_net").Reason, test.Module("greeter_net").Options.Length));
        Assert.False(Directory.Exists(Path.Combine(test.Host.Options.StateDirectory, "plugins")));
    }

    [Fact]
    public async Task A_disabled_module_is_not_constructed_and_can_report_that_it_cannot_run()
    {
        await using var test = await StartAsync(static plugins => TestModuleHost.WriteFile(plugins, "picky", "module.py", Picky));
        var report = await UntilDescribedAsync(test, "picky");

        Assert.Equal((false, "no such library"), (report.CanRun, report.Reason));
        Assert.Empty(Directory.GetFiles(Path.Combine(test.Host.Options.StateDirectory, "data", "picky")));
    }

    [Fact]
    public async Task A_disabled_module_that_fails_to_load_raises_no_check_and_is_inspected_again_on_change()
    {
        await using var test = await StartAsync(static plugins =>
        {
            TestModuleHost.WriteFile(plugins, "broken", "module.py", "import nowhere_to_be_found\n");
            TestModuleHost.WriteFile(plugins, "picky", "module.py", Picky);
        });
        await UntilDescribedAsync(test, "picky");
        await TestKit.Eventually.SeeAsync(
            () => test.Backend.Reported.Single(static module => module.Name == "broken"),
            static broken => !broken.CanRun && broken.Reason.Contains("nowhere_to_be_found", StringComparison.Ordinal),
            "the monitors are told why it cannot run",
            TestContext.Current.CancellationToken);
        Assert.Empty(test.Backend.Checks);

        test.WriteFile("broken", "module.py", Picky.Replace("'picky'", "'mended'", StringComparison.Ordinal));

        Assert.Equal("mended", (await UntilDescribedAsync(test, "broken")).Commands.Single().Signature);
    }

    [Fact]
    public async Task A_running_module_wins_a_command_that_a_disabled_module_also_declares()
    {
        await using var test = await StartAsync(static plugins =>
        {
            foreach (var name in (string[])["first", "second"])
            {
                TestModuleHost.WriteFile(plugins, name, "module.py", $$"""
                    from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule

                    class Module(MgrModule):
                        @CLIReadCommand('both')
                        def both(self) -> HandleCommandResult:
                            return HandleCommandResult(stdout='{{name}}')
                    """);
            }
        });
        test.Backend.Enable("first");
        await test.UntilRunningAsync("first");
        test.Backend.Enable("second");
        await test.UntilRunningAsync("second");
        Assert.Equal("first\n", (await test.CallAsync("both")).OutputText);

        test.Backend.Disable("first");
        await test.UntilAsync("first", static status => status.State == ModuleState.Disabled, "disabled");

        Assert.Equal("second\n", (await test.CallAsync("both")).OutputText);
    }

    [Fact]
    public async Task A_command_sent_right_after_enabling_its_module_can_wait_for_it()
    {
        using var door = new TcpListener(IPAddress.Loopback, 0);
        door.Start();
        await using var test = await StartAsync(plugins => TestModuleHost.WriteFile(plugins, "slow", "module.py", $$"""
            import socket
            from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule

            socket.create_connection(('127.0.0.1', {{((IPEndPoint)door.LocalEndpoint).Port}})).recv(1)

            class Module(MgrModule):
                @CLIReadCommand('slow')
                def slow(self) -> HandleCommandResult:
                    return HandleCommandResult(stdout='here')
            """));
        await LetInAsync();
        await UntilDescribedAsync(test, "slow");
        Assert.False(test.Host.IsStarting(test.Host.Commands.Find("slow")!));

        test.Backend.Enable("slow");
        await test.UntilAsync("slow", static status => status.State == ModuleState.Starting, "starting");
        Assert.True(test.Host.IsStarting(test.Host.Commands.Find("slow")!));
        var arrival = test.Host.WhenArrivedAsync(test.Host.Commands.Find("slow")!, Token);
        Assert.False(arrival.IsCompleted);
        await LetInAsync();
        await arrival.WaitAsync(WaitTimeout, Token);

        Assert.Equal("here\n", (await test.CallAsync("slow")).OutputText);

        async Task LetInAsync()
        {
            using var visitor = await door.AcceptSocketAsync(Token).AsTask().WaitAsync(WaitTimeout, Token);
            await visitor.SendAsync(new byte[1], Token);
        }
    }

    private static Task<TestModuleHost> StartAsync(Action<string> prepare) =>
        TestModuleHost.StartAsync((plugins, _) => prepare(plugins), static options => options with { DescribesDisabled = true });

    private static async Task<ModuleReport> UntilDescribedAsync(TestModuleHost test, string module)
    {
        await test.Backend.UntilAsync(backend => Find(backend) is { Commands.Length: > 0 }, $"{module} is described", WaitTimeout);
        await test.Host.WhenDescribedAsync(Token).WaitAsync(WaitTimeout, Token); // A report can precede the listing of its commands.
        return Find(test.Backend)!;

        ModuleReport? Find(MemoryBackend backend) => backend.Reported.SingleOrDefault(report => report.Name == module);
    }
}
