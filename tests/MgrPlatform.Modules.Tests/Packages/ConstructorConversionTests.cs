using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>A constructor that converts the store, as modules do under ceph-mgr, while the old code still writes.</summary>
[Trait("tier", "slow")]
public sealed class ConstructorConversionTests
{
    private const string Fields = """ "sandbox": false, "capabilities": {"store": ["*"]} """;
    private const string SavesLast = "def shutdown(self): self.set_store('hosts', 'first last')";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_upgrade_converts_the_last_write_of_the_old_code_and_stores_every_write_that_returned()
    {
        await using var host = await StartAsync(SavesLast);
        var file = Path.Combine(host.Test.Folder, "notes");
        await File.WriteAllTextAsync(file, "note", Token);
        var converts = $"""
            def __init__(self, *a):
                    super().__init__(*a); os = __import__('os')
                    if os.path.exists('{file}'): self.set_store('notes', open('{file}').read()); os.remove('{file}')
                    if self.get_store('converted') is None: self.set_store('converted', self.get_store('hosts'))
            """;

        await host.AskAsync("module upgrade hello", host.Package("2.0.0", more: converts, fields: Fields));

        Assert.Equal(("first last", "note"), (Stored(host, "converted"), Stored(host, "notes")));
    }

    [Fact]
    public async Task After_a_failed_load_the_old_package_runs_and_the_write_that_returned_is_stored()
    {
        await using var host = await StartAsync("");
        const string Fails = "def __init__(self, *a): super().__init__(*a); self.set_store('converted', 'yes'); 1 / 0";

        await host.RefusesAsync("module upgrade hello", host.Package("2.0.0", more: Fails, fields: Fields), "was restored");

        Assert.Equal(("1.0.0", "yes"), (await host.AskAsync("hello"), Stored(host, "converted")));
    }

    [Fact]
    public async Task A_reload_does_not_replace_a_value_that_the_old_code_has_stored_during_the_load()
    {
        // The constructor reads the value, and then makes the old run change it.
        const string Counts = """
            def __init__(self, *a):
                    super().__init__(*a); hosts = self.get_store('hosts', ''); os = __import__('os')
                    if os.path.exists(self.data_dir + '/serves') and 'old' not in hosts:
                        open(self.data_dir + '/read', 'w').close()
                        while not os.path.exists(self.data_dir + '/written'): __import__('time').sleep(0.01)
                    self.set_store('hosts', hosts + ' new')
                def serve(self):
                    os = __import__('os'); open(self.data_dir + '/serves', 'w').close(); self.set_store('serves', 'yes')
                    while not os.path.exists(self.data_dir + '/read'): __import__('time').sleep(0.01)
                    if not os.path.exists(self.data_dir + '/written'): self.set_store('hosts', self.get_store('hosts') + ' old')
                    open(self.data_dir + '/written', 'w').close()
            """;
        await using var host = await PackageHost.StartAsync(
            prepare: static plugins => TestPackage.WriteFolder(plugins, "1.0.0", Counts, Fields));
        host.Test.Backend.Enable("hello");
        await host.Test.Backend.UntilAsync(static backend => backend.Store.ContainsKey("mgr/hello/serves"), "serving", Eventually.Limit);

        await host.AskAsync("module reload hello");

        await host.AskAsync("module wait hello --seconds 0");
        Assert.Equal(" new old new", Stored(host, "hosts"));
    }

    private static string? Stored(PackageHost host, string key) => host.Test.Backend.Store.GetValueOrDefault($"mgr/hello/{key}");

    private static async Task<PackageHost> StartAsync(string code)
    {
        var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", more: code, fields: Fields));
        host.Test.Backend.SetStore(["mgr/hello/hosts"], "first");
        return host;
    }
}
