using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary>Streams of each runtime through rest. <c>tests/thrasher/streams</c> has the large transfers and the kills.</summary>
public sealed class RouteStreamTests : IDisposable
{
    private static readonly Variant[] Children = [new("streams_py", "child"), new("streams_js", "child"), new("streams_net", "child")];

    private static readonly Variant[] Others =
    [
        new("streams_py", "shared"), new("streams_net", "shared"), new("streams_net", "host"),
        new("streams_js", "child", IsJint: true), new("streams_js", "shared", IsJint: true), new("streams_js", "host", IsJint: true),
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-streams-").FullName;
    private readonly string _plugins = Directory.CreateTempSubdirectory("mgrp-plugins-").FullName;
    private readonly List<HttpClient> _connections = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _connections.ForEach(static connection => connection.Dispose());
        Directory.Delete(_folder, recursive: true);
        Directory.Delete(_plugins, recursive: true);
    }

    [Fact]
    public async Task In_a_manager_streams_work_in_every_runtime_and_end_with_their_key_their_run_and_the_term()
    {
        Variant[] variants = [.. Children, .. Others];
        await InstallAsync(variants);
        await using var cluster = await InProcessCluster.StartAsync(options => options with { Managers = 2, PluginPaths = [_plugins] });
        Task<string> AskAsync(string words) => cluster.AskAsync(words);
        var clients = await CheckStreamsAsync(AskAsync, variants);
        Assert.All(variants, variant => Assert.Equal((variant, 0), (variant, cluster.Module(variant.Name).Restarts)));

        await CutAsync(clients, () => cluster.FailOverAsync("rest"));
    }

    [Fact]
    public async Task In_a_sidecar_streams_work_and_end_with_their_key_their_run_and_the_sidecar()
    {
        await InstallAsync(Children);
        await using var cluster = await InProcessCluster.StartBareAsync();
        string[] arguments = ["sidecar", "--dir", "side", "--act", "--plugin-path", _plugins, "-c", cluster.Dev.Directory.Conf];
        await using var sidecar = await DevProcess.StartUntilAsync(Mgrp.StartInfo(cluster.Folder, arguments), "READY");
        async Task<string> AskAsync(string words)
        {
            var run = await cluster.MgrpCephAsync(["--dir", "side", .. words.Split(' ')]);
            Assert.True(run.ExitCode == 0, run.Everything);
            return run.Output;
        }

        var clients = await CheckStreamsAsync(AskAsync, Children);

        await CutAsync(clients, async () => Assert.Equal(0, await sidecar.SignalAsync("TERM")));
    }

    private static async Task CutAsync(StreamClient[] clients, Func<Task> cut)
    {
        var checks = await Task.WhenAll(clients.Select(static client => client.OpenStreamsAsync()));
        await cut();
        await Task.WhenAll(checks.Select(static check => check()));
    }

    /// <summary>All modules take each step together, because a reload waits seconds for open streams.</summary>
    private async Task<StreamClient[]> CheckStreamsAsync(Func<string, Task<string>> ask, Variant[] variants)
    {
        foreach (var variant in variants)
        {
            await ask($"config set mgr mgr/{variant.Name}/folder {_folder} --force");
            await ask($"mgr module enable {variant.Name}");
        }

        var clients = await ConnectAsync(ask, "ada", variants);
        await Task.WhenAll(clients.Select(static client => client.CheckTransfersAsync()));
        await Task.WhenAll(clients.Where((_, index) => !variants[index].IsJint).Select(static client => client.CheckFileAsync()));

        await CutAsync(await ConnectAsync(ask, "bob", variants), () => ask("auth_key_delete bob"));
        await CutAsync(clients, () => Task.WhenAll(clients.Select(client => ask($"module reload {client.Module}"))));
        await Task.WhenAll(clients.Select(static client => client.CheckTransfersAsync()));
        return clients;
    }

    private async Task<StreamClient[]> ConnectAsync(Func<string, Task<string>> ask, string name, Variant[] variants)
    {
        var root = await Eventually.SeeAsync<string?>(
            async () => (string?)JsonNode.Parse(await ask("mgr services --format json"))!["rest"],
            static url => url is not null, "rest listens", Token);
        var key = (await ask($"auth_key_create {name}")).Trim();
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(await ask("rest cert show"));
        var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } };
        var http = new HttpClient(handler) { BaseAddress = new Uri(root!) };
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {name}:{key}");
        _connections.Add(http);
        StreamClient[] clients = [.. variants.Select(variant => new StreamClient(http, variant.Name, _folder))];
        await Task.WhenAll(clients.Select(static client => client.WhenReadyAsync()));
        return clients;
    }

    private async Task InstallAsync(Variant[] variants)
    {
        Require.Runtime("node");
        var built = await BuiltGreeter.BuildAsync("streams_net", "v1");
        foreach (var variant in variants)
        {
            var staging = Path.Combine(_folder, "staging");
            if (variant.Source == "streams_net")
            {
                BuiltGreeter.Install(built, variant.Source, staging);
            }
            else
            {
                TestModules.Copy(variant.Source, staging);
            }

            var target = Path.Combine(_plugins, variant.Name);
            Directory.Move(Path.Combine(staging, variant.Source), target);
            var manifest = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(target, "plugin.json"), Token))!.AsObject();
            TestModuleHost.WriteFile(_plugins, variant.Name, "plugin.json", variant.Adapt(manifest).ToJsonString());
        }
    }

    private sealed record Variant(string Source, string Isolation, bool IsJint = false)
    {
        public string Name => $"{Source}_{Isolation}{(IsJint ? "_jint" : "")}";

        public JsonObject Adapt(JsonObject manifest)
        {
            (manifest["name"], manifest["isolation"]) = (Name, Isolation);
            if (Isolation != "child")
            {
                manifest["sandbox"] = false;
            }

            if (Source == "streams_js")
            {
                manifest["engine"] = IsJint ? "jint" : "node";
            }
            else if (Source == "streams_net")
            {
                manifest["entry"] = "streams_net.dll";
            }

            return manifest;
        }
    }
}
