using MgrPlatform.Linux;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>Modules in a directory that has its own <c>mgr_module.py</c>, as Ceph's has.</summary>
public sealed class CephForkServerTests
{
    private const string Module = """
        import mgr_module, uuid
        class Module:
            COMMANDS = [{'cmd': __name__}]
            def __init__(self, name): pass
            def handle_command(self, cmd):
                return 0, f"{mgr_module.VERSION} {mgr_module.IMPORTER} {getattr(uuid, 'OWNER', 'python')}", ''
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Libraries_are_imported_once_unless_a_module_has_its_own_or_they_were_upgraded()
    {
        await using var test = await StartAsync();
        var server = ParentOf(test, "one");
        Assert.Equal($"1 {server} python", await AskAsync(test, "one"));
        Assert.Equal($"1 {server} two", await AskAsync(test, "two"));

        WriteLibrary(test.Plugins, version: 2);

        Assert.Null(await test.Host.ReloadAsync("one", Token));
        Assert.StartsWith("2 ", await AskAsync(test, "one"), StringComparison.Ordinal);
        Assert.Equal($"1 {server} two", await AskAsync(test, "two"));
        Assert.Null(await test.Host.ReloadAsync("two", Token));
        Assert.Equal($"2 {ParentOf(test, "two")} two", await AskAsync(test, "two"));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_fork_server_without_runners_exits_and_is_replaced_when_it_is_needed()
    {
        await using var test = await StartAsync();
        var server = ParentOf(test, "one");

        test.Backend.Disable("one");
        test.Backend.Disable("two");
        await Eventually.SeeAsync(() => ProcessTable.Stat(server) is null, static isGone => isGone, "the fork server exits", Token);

        test.Backend.Enable("one");
        await test.UntilRunningAsync("one");
        Assert.Null(await test.Host.ReloadAsync("one", Token)); // The first start may have preceded the host's notice of the exit.
        Assert.Equal($"1 {ParentOf(test, "one")} python", await AskAsync(test, "one"));
    }

    private static async Task<string> AskAsync(TestModuleHost test, string module) => (await test.CallAsync(module)).OutputText.TrimEnd();

    private static int ParentOf(TestModuleHost test, string module) =>
        ProcessTable.Stat(test.Module(module).ProcessId!.Value)!.Value.Parent;

    private static void WriteLibrary(string plugins, int version) =>
        TestModuleHost.WriteFile(plugins, "", "mgr_module.py", $"import os\nVERSION = {version}\nIMPORTER = os.getpid()");

    private static async Task<TestModuleHost> StartAsync()
    {
        var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            WriteLibrary(plugins, version: 1);
            TestModuleHost.WriteFile(plugins, "one", "__init__.py", Module);
            TestModuleHost.WriteFile(plugins, "two", "__init__.py", Module);
            TestModuleHost.WriteFile(plugins, "two", "uuid.py", "OWNER = 'two'");
            backend.Enable("one");
            backend.Enable("two");
        });
        await test.UntilRunningAsync("one");
        await test.UntilRunningAsync("two");
        return test;
    }
}
