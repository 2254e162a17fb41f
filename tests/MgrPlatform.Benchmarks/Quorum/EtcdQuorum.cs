using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Benchmarks.Quorum;

/// <summary>Three of etcd, as this machine has it, with its defaults.</summary>
internal sealed class EtcdQuorum : IQuorum
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-etcd-").FullName;
    private readonly int[] _ports = FreePorts.OfKernel(2 * IQuorum.Count);
    private readonly ChildProcesses _servers = new();

    public string Title => "etcd";

    public ProcessTree Processes => new([.. Enumerable.Range(0, IQuorum.Count).Select(i => _servers[Name(i)].Id)]);

    public Task StartAsync()
    {
        foreach (var i in Enumerable.Range(0, IQuorum.Count))
        {
            Start(i);
        }

        return Tool.UntilAsync(async () => await LeaderAsync() >= 0, "etcd has elected a leader");
    }

    public async Task<int> LeaderAsync()
    {
        foreach (var i in Enumerable.Range(0, IQuorum.Count))
        {
            var reply = await Tool.RunAsync("etcdctl", ["--endpoints", Client(i), "endpoint", "status", "-w", "json"]);
            var status = JsonElement.Parse(reply)[0].GetProperty("Status");
            if (status.TryGetProperty("leader", out var leader)
                && leader.GetUInt64() == status.GetProperty("header").GetProperty("member_id").GetUInt64())
            {
                return i;
            }
        }

        throw new InvalidOperationException("etcd has no leader");
    }

    public Task<IWriter> ConnectAsync(int server) =>
        Task.FromResult<IWriter>(new EtcdWriter(new Uri(Client(server))));

    public async ValueTask DisposeAsync()
    {
        await _servers.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static string Name(int server) => $"etcd{server}";

    private void Start(int server)
    {
        var all = string.Join(',', Enumerable.Range(0, IQuorum.Count).Select(i => $"{Name(i)}={Peer(i)}"));
        _servers.Start(Name(server), new ProcessStartInfo("etcd", [
            "--name", Name(server), "--data-dir", Path.Combine(_folder, Name(server)), "--logger", "zap", "--log-outputs",
            Path.Combine(_folder, Name(server) + ".log"), "--listen-client-urls", Client(server), "--advertise-client-urls", Client(server),
            "--listen-peer-urls", Peer(server), "--initial-advertise-peer-urls", Peer(server), "--initial-cluster", all,
            "--initial-cluster-state", "new",
        ]));
    }

    private string Client(int server) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{_ports[2 * server]}");

    private string Peer(int server) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{_ports[(2 * server) + 1]}");
}
