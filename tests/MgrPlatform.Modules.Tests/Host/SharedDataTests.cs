using MgrPlatform.Commands;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>With real runners: a transaction stores all or nothing, and a module cannot change a document for its later readers.</summary>
[Trait("tier", "slow")]
public sealed class SharedDataTests
{
    private const string Python = """
        import threading
        import mgrp
        from mgr_module import CLIWriteCommand, MgrModule
        class Module(MgrModule):
            @CLIWriteCommand('bank credit')
            def credit(self):
                mgrp.transaction(lambda store: store.set_store('credit', '5'))
                return 0, '', ''
            @CLIWriteCommand('bank transfer')
            def transfer(self):
                mgrp.transaction(lambda store: (store.set_store('debit', '5'), self.mon_command({'prefix': 'bank credit'})))
            def credit_for_module(self):
                self.credit()
            @CLIWriteCommand('bank remote')
            def call(self):
                mgrp.transaction(lambda store: (store.set_store('debit', '5'), self.remote('bank', 'credit_for_module')))
            @CLIWriteCommand('bank pending')
            def pending(self):
                mgrp.transaction(lambda store: (store.set_store('debit', '5'), threading.Timer(3600, store.set_store, ['a', '']).start()))
            @CLIWriteCommand('bank harmless')
            def harmless(self):
                mgrp.transaction(lambda store: (store.set_store('debit', '5'), threading.Timer(3600, print).start()))
                return 0, '', ''
            @CLIWriteCommand('bank sort')
            def sort(self):
                self.get('osd_map')['osds'].sort(key=lambda osd: -osd['osd'])
        """;

    private const string Script = """
        import { defineModule } from 'mgrp';
        const hour = () => new Promise((resolve) => setTimeout(resolve, 3_600_000));
        const debit = (work) => (args, mgr) => mgr.store.transaction(async (store) => {
          await store.set('debit', '5');
          await mgr.get('osd_map').catch(() => {});
          await work(store, mgr);
        });
        const credit = async (args, mgr) => {
          await mgr.get('osd_map');
          await mgr.store.transaction((store) => store.set('credit', '5'));
        };
        const handlers = {
          credit,
          transfer: debit((store, mgr) => mgr.sendCommand('bank credit')),
          remote: debit((store, mgr) => mgr.remote('bank', 'credit')),
          pending: debit((store) => [1, 2].forEach(async (key) => { await hour(); await store.set(`${key}`, ''); })),
          harmless: (args, mgr) => mgr.store.transaction(async (store) => {
            let timer;
            await Promise.race([store.set('debit', '5'), new Promise((resolve) => { timer = setTimeout(resolve, 3_600_000); })]);
            clearTimeout(timer);
            setTimeout(() => credit(args, mgr), 1);
          }),
          sort: async (args, mgr) => (await mgr.get('osd_map')).osds.sort((a, b) => b.osd - a.osd),
        };
        export default defineModule({
          methods: { credit },
          commands: Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [`bank ${name}`, { desc: name, handler }])),
        });
        """;

    private const string CSharp = """
        using MgrPlatform.PluginSdk;
        using MgrPlatform.PluginSdk.Documents;
        public sealed class Bank : MgrModule
        {
            [ModuleCommand("bank credit")]
            public Task Credit(CancellationToken ct) => Host.Store.TransactAsync(store => store.SetAsync("credit", "5", ct), ct);
            [RemoteMethod(Name = "credit")]
            public Task CreditForModule(CancellationToken ct) => Credit(ct);
            [ModuleCommand("bank transfer")]
            public Task Transfer(CancellationToken ct) => Debit(async _ => await Host.SendLineAsync("bank credit", ct), ct);
            [ModuleCommand("bank remote")]
            public Task Remote(CancellationToken ct) => Debit(async _ => await Host.RemoteAsync("bank", "credit", null, null, ct), ct);
            [ModuleCommand("bank pending")]
            public Task Pending(CancellationToken ct) => Debit(store => Task.FromResult(Later(() => store.Get("a"))), ct);
            [ModuleCommand("bank harmless")]
            public Task Harmless(CancellationToken ct) => Debit(_ => Task.FromResult(Later(() => null)), ct);
            [ModuleCommand("bank sort")]
            public async Task Sort(CancellationToken ct) => ((IList<Osd>)(await Host.GetAsync<OsdMapDocument>(ct)).Osds)[0] = new();
            private static async Task Later(Func<string?> work) { await Task.Delay(3_600_000); work(); }
            private Task Debit(Func<ModuleStore, Task> work, CancellationToken ct) => Host.Store.TransactAsync(async store =>
            {
                await store.SetAsync("debit", "5", ct);
                await work(store);
            }, ct);
        }
        """;

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk"><Import Project="$(MGRP_SDK)/MgrPlatform.Plugin.props" /></Project>
        """;

    [Theory]
    [InlineData("python")]
    [InlineData("node")]
    [InlineData("jint")]
    [InlineData("dotnet")]
    public async Task No_half_of_a_transaction_is_stored_and_no_document_is_changed(string runtime)
    {
        await using var test = await StartAsync(runtime);

        Assert.Contains("could not start before", (await test.CallAsync("bank transfer")).Status, StringComparison.Ordinal);
        Assert.Contains("could not start before", (await test.CallAsync("bank remote")).Status, StringComparison.Ordinal);
        Assert.Contains("still pending", (await test.CallAsync("bank pending")).Status, StringComparison.Ordinal);
        Assert.Empty(test.Backend.Store.Below("mgr/bank/"));

        Assert.Equal("", (await test.CallAsync("bank harmless")).Status);
        var queued = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => test.CallAsync("bank credit")));
        Assert.All(queued, static result => Assert.Equal("", result.Status));
        Assert.Equal(["credit", "debit"], test.Backend.Store.Below("mgr/bank/").Select(static pair => pair.Key));

        var sort = await test.CallAsync("bank sort");
        Assert.Equal(-Errno.Invalid, sort.Code);
        Assert.Matches("TypeError|read-only", sort.Status);
    }

    private static async Task<TestModuleHost> StartAsync(string runtime)
    {
        Require.Runtime(runtime);
        var (language, file, code) = runtime switch
        {
            "python" => ("\"python\"", "module.py", Python),
            "dotnet" => ("\"dotnet\"", "Bank.cs", CSharp),
            _ => ($"\"javascript\", \"engine\": \"{runtime}\"", "index.mjs", Script),
        };
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "bank", file, code);
            if (runtime == "dotnet")
            {
                TestModuleHost.WriteFile(plugins, "bank", "bank.csproj", Project);
            }

            TestModuleHost.WriteFile(plugins, "bank", "plugin.json", $$$"""
                {"name": "bank", "language": {{{language}}},
                 "capabilities": {"store": ["*"], "commands": ["bank"], "remote": ["*"], "documents": ["osd_map"]}}
                """);
            backend.Publish("osd_map", """{"epoch": 1, "osds": [{"osd": 0}, {"osd": 1}]}""");
            backend.Enable("bank");
        });
        await test.UntilRunningAsync("bank");
        return test;
    }
}
