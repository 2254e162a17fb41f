using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

[Trait("tier", "slow")]
public sealed class SuccessionTests
{
    private const string Code = """
        import time
        from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
        class Module(MgrModule):
            MODULE_OPTIONS = [{'name': 'word', 'default': ''}]
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.loaded = self.get_store('word', '') + self.get_module_option('word')
            @CLIReadCommand('read')
            def read(self):
                return 0, self.loaded, ''
            @CLIWriteCommand('append')
            def append(self):
                self.loaded += '+'
                self.set_store('word', self.loaded)
                return 0, self.loaded, ''
            @CLIWriteCommand('slow')
            def slow(self):
                self.set_store('began', 'yes')
                while not self.get_store('finish'):
                    time.sleep(0.01)
                return self.remote('notes', 'append')

        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("store")]
    [InlineData("option")]
    [InlineData("secret")]
    public async Task A_warm_module_becomes_active_with_what_changed_just_before_the_failover(string kind)
    {
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) => Install(plugins, backend, Code));
        await test.Host.WhenWarmAsync(Token);

        await (kind switch
        {
            "store" => test.Backend.SetStoreAsync("mgr/notes/word", "new", Token),
            "option" => test.Backend.SetOptionAsync("mgr/notes/word", "new", Token),
            _ => new Modules.Runs.Secrets.ModuleSecrets(test.Backend).SetAsync("notes", "word", "new", DateTimeOffset.UnixEpoch, Token),
        });
        await test.Host.StartAsync(Token);
        await test.Host.WhenSettledAsync(Token);

        Assert.Equal("new", (await test.CallAsync("read")).OutputText);
    }

    [Fact]
    public async Task An_outdated_warm_module_whose_new_code_does_not_load_fails_instead_of_overwriting_the_store()
    {
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) => Install(plugins, backend, Code));
        await test.Host.WhenWarmAsync(Token);
        test.WriteFile("notes", "module.py", "((");
        await test.Backend.SetStoreAsync("mgr/notes/word", "new", Token);

        await test.Host.StartAsync(Token);

        var failed = await test.UntilAsync("notes", static status => status.State == ModuleState.Failed, "failed");
        Assert.Contains("SyntaxError", failed.Reason, StringComparison.Ordinal);
        test.WriteFile("notes", "module.py", Code);
        await test.UntilAsync("notes", static status => status.State == ModuleState.Running, "running again");
        Assert.Equal("new+", (await test.CallAsync("append")).OutputText);
    }

    [Fact]
    public async Task During_a_long_command_the_new_code_reads_at_once_and_writes_only_on_top_of_the_old_codes_changes()
    {
        await using var test = await StartAsync(Code);
        var slow = test.CallAsync("slow");
        await Eventually.SeeAsync(() => test.Backend.Store.ContainsKey("mgr/notes/began"), static began => began, "it has begun", Token);
        Assert.Null(await test.Host.ReloadAsync("notes", Token));

        var write = test.CallAsync("append");
        Assert.True((await test.CallAsync("read")).IsSuccess);
        await test.Backend.SetStoreAsync("mgr/notes/finish", "yes", Token);

        Assert.Equal(("+", "++"), ((await slow).OutputText, (await write).OutputText));
    }

    [Theory]
    [InlineData("set_store")]
    [InlineData("set_module_option")]
    public async Task The_new_code_loads_what_the_old_code_has_saved_in_its_shutdown(string method)
    {
        await using var test = await StartAsync(Code + $"    def shutdown(self): self.{method}('word', self.loaded + 'saved')");

        await test.Host.ReloadAsync("notes", Token);

        Assert.Equal("saved+", (await test.CallAsync("append")).OutputText);
    }

    /// <summary>The write ends one load, so that the old code is stopped first.</summary>
    [Fact]
    public async Task A_module_is_not_loaded_again_for_its_own_writes()
    {
        await using var test = await StartAsync(WithConstructor("self.set_store('at', str(time.time()))"));

        await test.Host.ReloadAsync("notes", Token);
        await test.CallAsync("append");

        Assert.Equal((ModuleState.Running, 3), (test.Module("notes").State, test.Module("notes").Runs));
    }

    [Theory]
    [InlineData("set_store")]
    [InlineData("set_module_option")]
    public async Task A_constructor_reads_its_own_write_which_is_stored_before_the_first_change(string method)
    {
        await using var test = await StartAsync(Code);
        test.WriteFile("notes", "module.py", WithConstructor($"self.{method}('word', 'new')"));

        Assert.Null(await test.Host.ReloadAsync("notes", Token));

        Assert.Equal("new+", (await test.CallAsync("append")).OutputText);
        Assert.Equal(method == "set_store" ? null : "new", test.Backend.Options.GetValueOrDefault("mgr/notes/word"));
    }

    [Fact]
    public async Task A_constructor_writes_once_and_on_the_basis_of_what_the_old_code_has_saved()
    {
        await using var test = await StartAsync(Code + "    def shutdown(self): self.set_store('total', '5')");
        const string Copy = "self.get_store('word') or self.set_store('word', self.get_store('total', '0'))";
        const string Count = "self.set_store('starts', self.get_store('starts', '') + 'I')";
        test.WriteFile("notes", "module.py", WithConstructor($"{Copy}; {Count}"));

        Assert.Null(await test.Host.ReloadAsync("notes", Token));

        Assert.Equal("5+", (await test.CallAsync("append")).OutputText);
        Assert.Equal("I", test.Backend.Store["mgr/notes/starts"]);
    }

    [Fact]
    public async Task A_constructors_write_is_stored_although_the_load_is_repeated()
    {
        await using var test = await StartAsync(Code + "    def shutdown(self): self.set_store('stopped', 'yes')");
        var file = Path.Combine(test.Folder, "moved");
        await File.WriteAllTextAsync(file, "", Token);
        var move = $"import os; os.path.exists('{file}') and (self.set_store('word', 'moved'), os.remove('{file}'))";
        test.WriteFile("notes", "module.py", WithConstructor(move));

        Assert.Null(await test.Host.ReloadAsync("notes", Token));

        Assert.Equal("moved+", (await test.CallAsync("append")).OutputText);
    }

    [Fact]
    public async Task A_constructors_command_is_sent_once_and_after_the_shutdown_of_the_old_code()
    {
        await using var test = await StartAsync(Code + "    def shutdown(self): self.mon_command({'prefix': 'osd unset', 'key': 'noout'})");
        test.WriteFile("notes", "module.py", WithConstructor("self.mon_command({'prefix': 'osd set', 'key': 'noout'})"));

        Assert.Null(await test.Host.ReloadAsync("notes", Token));

        Assert.Equal(["osd unset", "osd set"], test.Backend.Sent.Select(static sent => $"{sent.Command["prefix"]}"));
    }

    [Fact]
    public async Task A_standby_does_not_construct_a_version_that_is_no_longer_warm()
    {
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) => Install(plugins, backend, Code));
        await test.Host.WhenWarmAsync(Token);

        test.WriteFile("notes", "plugin.json", """{"name": "notes", "language": "python"}""");

        var unloaded = await test.UntilAsync("notes", static status => status.State == ModuleState.Discovered, "unloaded");
        Assert.Equal(1, unloaded.Runs);
        await test.Host.StartAsync(Token);
        await test.UntilRunningAsync("notes");
    }

    private static string WithConstructor(string statements) =>
        Code.Replace("self.loaded = ", $"{statements}; self.loaded = ", StringComparison.Ordinal);

    private static void Install(string plugins, MemoryBackend backend, string code)
    {
        TestModuleHost.WriteFile(plugins, "notes", "module.py", code);
        TestModuleHost.WriteFile(plugins, "notes", "plugin.json", """
            {"name": "notes", "language": "python", "standby": "warm", "sandbox": false,
             "capabilities": {"store": ["*"], "commands": ["osd"], "remote": ["*"]} }
            """);
        backend.Enable("notes");
    }

    private static async Task<TestModuleHost> StartAsync(string code)
    {
        var test = await TestModuleHost.StartAsync((plugins, backend) => Install(plugins, backend, code));
        await test.UntilRunningAsync("notes");
        return test;
    }
}
