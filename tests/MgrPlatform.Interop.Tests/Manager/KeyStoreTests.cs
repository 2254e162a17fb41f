using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Interop.Tests.Clients;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Manager.Trouble;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>A manager's copy of the keys and options, with a manager's capabilities on three ceph-mon daemons.</summary>
[Collection(PacificQuorumCollection.Name)]
public sealed class KeyStoreTests(PacificQuorumFixture fixture)
{
    private const string ManagerId = "keys";
    private const string Prefix = "mgr/keys/";
    private const string Option = "mgr/status/log_to_file";
    private const int Increments = 6;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_cached_store_has_each_completed_write_and_matches_the_monitors()
    {
        var cluster = await fixture.GetAsync();
        var keyring = (await cluster.PrepareMgrpManagerAsync(ManagerId)).Keyring;
        using var network = new CuttableTransport();
        await using var client = await ConnectAsync(cluster.Conf, keyring, network);
        var keys = new MonitorKeyStore(new Sender(client.Monitors), ManagerId, static _ => { }, TimeProvider.System);
        using var listening = client.Monitors.Listen(keys.Apply);
        keys.SetOptions(client.Monitors.Maps.Config, isReplay: true);
        await client.Monitors.SubscribeAsync("kv:mgr/");
        await keys.Loaded.WaitAsync(RealClient.Limit, Token);
        var store = keys.Store;

        // A repeated value changes nothing, so the monitors need not send it.
        foreach (var value in (string?[])[null, "a", "a", "", "é€😀 \"\\\n", @"\uD83D\uDE00\😀", null])
        {
            await SetAsync(store, Prefix + "plain é😀", value, expected: value);
        }

        // ceph-mon does not normalize the manager's writes, because they are forced.
        foreach (var value in (string?[])["0", "0", null, null])
        {
            await SetAsync(keys.Options, Option, value, expected: value);
        }

        // It normalizes an operator's value. This one takes precedence, so the written values never arrive.
        await cluster.AskAsync($"config set mgr.{ManagerId} {Option} 0", Token);
        await SetAsync(keys.Options, Option, "0", expected: "false");
        await SetAsync(keys.Options, Option, null, expected: "false");
        await cluster.AskAsync($"config rm mgr.{ManagerId} {Option}", Token);

        Task[] racing = [.. Enumerable.Range(1, Increments).Select(number => store.SetAsync(Prefix + "race", $"{number}", Token))];
        Task[] counting = [.. Enumerable.Range(0, 4).Select(number => CountAsync(store, $"{Prefix}count{number}"))];
        await racing[0];
        Assert.True(network.BreakOutgoing() > 0);
        await Task.WhenAll([.. racing, .. counting]);

        var stored = await keys.ReadAsync(Prefix, Token);
        Assert.Equal(Enumerable.Repeat($"{Increments}", counting.Length + 1), stored.Values);
        Assert.Equal(stored.Below(Prefix), store.Current.Below(Prefix));
        await Task.WhenAll(stored.Keys.Select(key => SetAsync(store, key, null, expected: null)));
        await cluster.AskAsync($"auth rm mgr.{ManagerId}", Token);
    }

    private static async Task SetAsync(ClusterKeys keys, string key, string? value, string? expected)
    {
        await keys.SetAsync(key, value, Token);
        Assert.Equal(expected, keys.Current.GetValueOrDefault(key));
    }

    private static async Task CountAsync(ClusterKeys keys, string key)
    {
        for (var count = 0; count < Increments; count++)
        {
            var next = int.Parse(keys.Current.GetValueOrDefault(key, "0"), CultureInfo.InvariantCulture) + 1;
            await keys.SetAsync(key, $"{next}", Token);
        }
    }

    private static async Task<ClusterClient> ConnectAsync(string conf, string keyring, CuttableTransport network)
    {
        var configuration = CephConfiguration.Load(new CephConfigurationSource
        {
            Name = new EntityName(EntityType.Manager, ManagerId),
            Path = conf,
            Overrides = new Dictionary<string, string> { ["keyring"] = keyring },
        });
        var options = await MonitorClientOptions.FromAsync(configuration, Token);
        return await ClusterClient.ConnectAsync(options, RealClient.Limit, network, TimeProvider.System, NullLoggerFactory.Instance, Token);
    }

    private sealed class Sender(MonitorClient monitors) : ICommandSender
    {
        public Task<CommandResult> SendAsync(
            CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
            monitors.CommandAsync(CommandEncoder.Encode(command), input, RealClient.Limit, cancellationToken);

        public void Log(ClusterLogEntry entry) => throw new NotSupportedException();
    }
}
