using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Tests.Backend;
using MgrPlatform.Modules.Data.Backend;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Manager.Tests.Sidecar;

public sealed class LocalSettingsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Writes_that_wait_together_share_a_commit_and_a_read_between_them_sees_only_the_earlier_ones()
    {
        var store = LocalStore.InMemory();
        List<string> commits = [];
        await using var queue = new StoreQueue(store, changes => commits.Add(string.Join(' ', changes.Select(static each => each.Key))));
        using var gate = new ManualResetEventSlim();
        var busy = queue.UseAsync(() => gate.Wait(Timeout.Infinite, Token), Token);
        Task[] first = [Write("b"), Write("a"), Write("c")];
        var tooLarge = queue.WriteAsync(new StoreChange("large", new byte[LocalStore.MaxValueBytes + 1]), Token);
        var read = queue.UseAsync(() => store.KeysBelow(""), Token);
        Task[] second = [Write("e"), Write("d")];
        Assert.DoesNotContain(first, static write => write.IsCompleted);

        gate.Set();
        await Task.WhenAll([busy, .. first, .. second]);

        Assert.Equal(["b a c", "e d"], commits);
        Assert.Equal(["a", "b", "c"], await read);
        Assert.Equal(Errno.FileTooBig, (await Assert.ThrowsAsync<CommandException>(() => tooLarge)).Errno);

        Task Write(string key) => queue.WriteAsync(new StoreChange(key, [1]), Token);
    }

    [Fact]
    public async Task A_commit_that_fails_stores_and_announces_nothing_and_the_next_one_works()
    {
        var store = LocalStore.InMemory();
        List<string> announced = [];
        await using var queue = new StoreQueue(store, changes => announced.AddRange(changes.Select(static each => each.Key)));
        using var gate = new ManualResetEventSlim();
        var busy = queue.UseAsync(() => gate.Wait(Timeout.Infinite, Token), Token);
        var lost = queue.WriteAsync(new StoreChange("lost", [1]), Token);
        var invalid = queue.WriteAsync(new StoreChange(null!, [1]), Token);
        gate.Set();
        await busy;
        await Assert.ThrowsAnyAsync<Exception>(() => Task.WhenAll(lost, invalid));

        await queue.WriteAsync(new StoreChange("next", [1]), Token);

        Assert.True(lost.IsFaulted);
        Assert.Equal(["next"], announced);
        Assert.Equal(["next"], await queue.UseAsync(() => store.KeysBelow(""), Token));
    }

    [Fact]
    public void A_listing_has_exactly_the_keys_with_the_prefix_and_the_number_of_keys_has_no_limit()
    {
        using var store = LocalStore.InMemory();
        string[] keys = ["a", "a/", "a/\0x", "a/%", "a/é", "a/\U0010FFFF", "a0", "A/b"];
        store.Write(keys.Concat(Enumerable.Range(0, 100_001).Select(static n => $"b/{n}")).Select(static key => new StoreChange(key, [])));

        Assert.Equal(["", "\0x", "%", "é", "\U0010FFFF"], store.KeysBelow("a/"));
        Assert.Equal(100_001, store.KeysBelow("b/").Count);
    }

    [Fact]
    public async Task The_log_entries_of_a_sidecars_modules_reach_its_modules_in_order()
    {
        var backend = new ManagerBackend(
            new ClusterIdentity("y", Guid.Empty, "", "pacific"), new ClusterState(new RunningOptions()),
            new DaemonStateIndex(new ServiceRegistry()), new ScriptedSender(), TimeProvider.System);
        List<string> entries = [];
        backend.Subscribe(happened =>
        {
            var (type, entry, _) = Assert.IsType<BackendEvent.Notified>(happened);
            entries.Add($"{type} {entry["name"]} {entry["seq"]} {entry["channel"]} {entry["priority"]} {entry["message"]}");
        });

        await using (var settings = new LocalSettings(LocalStore.InMemory(), backend, NullLogger.Instance))
        {
            settings.Log(new ClusterLogEntry("cluster", "warning", "backup failed", "backup"));
            settings.Log(new ClusterLogEntry("audit", "info", "retried", "backup"));
        }

        Assert.Equal(["clog mgr.y 1 cluster [WRN] backup failed", "clog mgr.y 2 audit [INF] retried"], entries);
    }

    [Theory]
    [InlineData("enabled", false, "expected 'on', 'off' or a JSON object")]
    [InlineData("{network: 1}", false, "it is not JSON")]
    [InlineData("on", false, "^$")]
    [InlineData("staging", true, "^$")]
    public async Task A_sidecar_refuses_an_invalid_sandbox_unless_it_may_be_the_modules_own_option(string value, bool isNew, string error)
    {
        var backend = new ManagerBackend(
            new ClusterIdentity("y", Guid.Empty, "", "pacific"), new ClusterState(new RunningOptions()),
            new DaemonStateIndex(new ServiceRegistry()), new ScriptedSender(), TimeProvider.System);
        await using var settings = new LocalSettings(LocalStore.InMemory(), backend, NullLogger.Instance);
        settings.Load(new SidecarOptions(null!, StoreDirectory: null));
        backend.ReportModules([new ModuleReport("m", CanRun: true, "", [], []) { AreOptionsUnknown = isNew }]);
        var command = new JsonObject { ["prefix"] = "config set", ["who"] = "mgr", ["name"] = "mgr/m/sandbox", ["value"] = value };

        var result = await settings.SendAsync(new CommandTarget("mon", ""), command, default, Token);

        Assert.Matches(error, result.Status);
        Assert.Equal(result.IsSuccess ? value : null, backend.Options.GetValueOrDefault("mgr/m/sandbox"));
    }

    [Fact]
    public async Task Changes_reach_the_backend_in_order_and_a_dump_has_only_the_length_of_a_binary_value()
    {
        var backend = new ManagerBackend(
            new ClusterIdentity("y", Guid.Empty, "", "pacific"), new ClusterState(new RunningOptions()),
            new DaemonStateIndex(new ServiceRegistry()), new ScriptedSender(), TimeProvider.System);
        List<string> changed = [];
        backend.Subscribe(happened => changed.AddRange(
            (happened as BackendEvent.StoreChanged)?.Keys ?? (happened as BackendEvent.OptionsChanged)?.Keys ?? []));
        await using var settings = new LocalSettings(LocalStore.InMemory(), backend, NullLogger.Instance);

        var results = await Task.WhenAll(
            SendAsync("""{"prefix":"config-key set","key":"mgr/m/b","val":"é"}"""),
            SendAsync("""{"prefix":"config set","who":"mgr","name":"mgr/m/option","value":"1","force":true}"""),
            SendAsync("""{"prefix":"config-key set","key":"mgrp/packages/1/0"}""", 255, 0),
            SendAsync("""{"prefix":"config-key set","key":"mgr/m/a","val":"2"}"""),
            SendAsync("""{"prefix":"config-key dump","key":"mgrp/packages/"}"""),
            SendAsync("""{"prefix":"config-key dump","key":"mgr/m/b"}"""));

        Assert.Equal(["mgr/m/b", "mgr/m/option", "mgr/m/a"], changed);
        Assert.Equal(["mgr/m/a", "mgr/m/b"], backend.Store.Keys);
        Assert.Equal("1", backend.Options["mgr/m/option"]);
        Assert.Equal(
            ["mgrp/packages/1/0=<<< binary blob of length 2 >>>", "mgr/m/b=é"],
            results[^2..].SelectMany(static dump => JsonNode.Parse(dump.OutputText)!.AsObject()).Select(static p => $"{p.Key}={p.Value}"));

        Task<CommandResult> SendAsync(string command, params byte[] input) =>
            settings.SendAsync(new CommandTarget("mon", ""), JsonNode.Parse(command)!.AsObject(), input, Token);
    }
}
