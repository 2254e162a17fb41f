using System.Text.Json.Nodes;
using MgrPlatform.DevHost;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Snapshots;

/// <summary><c>mgrp snapshot</c> on a dev cluster. The interop tests run it on Ceph's daemons.</summary>
public sealed class SnapshotCommandTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Output => Path.Combine(_folder.FullName, "dev.snapshot");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    [Trait("tier", "slow")]
    public async Task A_read_only_key_takes_a_snapshot_without_secrets_and_a_failure_leaves_the_old_file()
    {
        var options = new DevOptions(Path.Combine(_folder.FullName, "cluster"), 1, 1, 3, [], "python3", "node", LogLevel.Warning);
        await using var cluster = new LocalCluster(options with { HasBundledModules = false }, static (_, _) => { });
        await cluster.StartAsync(Token);
        await cluster.Admin.AskAsync("""{"prefix":"config-key set","key":"mgr/.secrets/webhook/token","val":"hunter2"}""", Token);
        await cluster.Admin.AskAsync(
            """{"prefix":"config set","who":"client","name":"rgw_keystone_admin_password","value":"hunter2"}""", Token);
        await cluster.Admin.AskAsync("""{"prefix":"config set","who":"osd/class:hdd","name":"osd_max_backfills","value":"3"}""", Token);
        await File.WriteAllBytesAsync(Output, new byte[1024 * 1024], Token);

        var log = await SnapshotAsync(await LoginAsync(cluster, "reader", "mon", "allow r", "mgr", "allow r"));

        var snapshot = SnapshotReader.Read(Output);
        Assert.Contains($"OSD map epoch {snapshot.OsdMap.Epoch}, 3 OSDs", log, StringComparison.Ordinal);
        Assert.Equal(0, EpochMatch.Of(snapshot.OsdMap, snapshot.PgMap).LaggingPgs);
        Assert.Equal("cephfs", Assert.Single(snapshot.FsMap.Filesystems).MdsMap.FsName);
        Assert.Contains(new SnapshotOption("osd", "class:hdd", "osd_max_backfills", "3"), snapshot.Options);
        var keys = JsonNode.Parse(await cluster.Admin.AskAsync("""{"prefix":"auth ls","format":"json"}""", Token))!["auth_dump"]!.AsArray();
        var secrets = keys.Select(static entity => entity!["key"]!.ToString()).Append("hunter2");
        Assert.Empty(secrets.SelectMany(UnpackedSnapshot.Read(Output).EntriesWith));

        var weak = await LoginAsync(cluster, "weak", "mon", "allow r", "mgr", "allow command \"pg stat\"");
        var refusal = await Assert.ThrowsAsync<CommandLineException>(() => SnapshotAsync(weak));

        Assert.Equal("'pg getmap' failed: access denied; the key needs the capabilities mon 'allow r' mgr 'allow r'", refusal.Message);
        Assert.Equal(snapshot.Created, SnapshotReader.Read(Output).Created);
    }

    [Theory]
    [InlineData("missing/a.snapshot", "its directory does not exist")]
    [InlineData(".", "it is a directory")]
    public async Task A_bad_output_path_is_reported_before_the_configuration_is_read(string path, string reason)
    {
        string[] words = ["snapshot", "-c", Path.Combine(_folder.FullName, "missing.conf"), "-o", Path.Combine(_folder.FullName, path)];

        var error = await Assert.ThrowsAsync<CommandLineException>(() => Subcommands.RunAsync(words, Token));

        Assert.Equal($"cannot write '{words[^1]}': {reason}", error.Message);
    }

    [Fact]
    public async Task A_missing_configuration_is_reported_and_leaves_no_file()
    {
        var conf = Path.Combine(_folder.FullName, "missing.conf");

        var error = await Assert.ThrowsAsync<CommandLineException>(() => SnapshotAsync(["-c", conf]));

        Assert.Contains(conf, error.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(Output));
    }

    private async Task<string[]> LoginAsync(LocalCluster cluster, string id, params string[] caps)
    {
        var command = new JsonObject
        {
            ["prefix"] = "auth get-or-create",
            ["entity"] = $"client.{id}",
            ["caps"] = new JsonArray([.. caps.Select(static cap => (JsonNode)cap)]),
        };
        var keyring = Path.Combine(_folder.FullName, $"{id}.keyring");
        await File.WriteAllTextAsync(keyring, await cluster.Admin.AskAsync(command.ToJsonString(), Token), Token);
        return ["-c", cluster.Directory.Conf, "--id", id, "-k", keyring];
    }

    private async Task<string> SnapshotAsync(string[] options)
    {
        var log = new StringWriter();
        var parsed = Subcommands.CreateRoot().Parse(["snapshot", "-o", Output, .. options]);
        Assert.Equal(0, await parsed.InvokeAsync(new() { EnableDefaultExceptionHandler = false, Error = log }, Token));
        return log.ToString();
    }
}
