using System.Text.Json.Nodes;
using MgrPlatform.CephTool;
using MgrPlatform.Cli.Apply;
using MgrPlatform.Cli.Packages;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Tests.Ceph;

/// <summary>The commands that interpret a host's replies refuse a host that is older than 0.10.0.</summary>
public sealed class OldHostTests : IDisposable
{
    private const string Refusal =
        "this needs a manager or sidecar of mgrp 0.10.0 or later; upgrade this one, or use the mgrp program of its own release";

    private const string OldInfo = """{"name": "rest", "enabled": true, "state": "running", "works": true, "capabilities": {}}""";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Apply_refuses_an_old_host_before_it_changes_anything()
    {
        List<string> sent = [];
        var client = new ModuleClient((command, _, _) => Reply(command), Token);

        var error = await Assert.ThrowsAsync<ApplyException>(client.RequireSupportAsync);

        Assert.Equal(Refusal, error.Message);
        Assert.Equal(["module ls", "module info"], sent);

        Task<CommandResult> Reply(JsonObject command)
        {
            sent.Add($"{command["prefix"]}");
            return Task.FromResult(CommandResult.Success(sent[^1] == "module ls" ? $"[{OldInfo}]" : OldInfo));
        }
    }

    [Fact]
    public async Task Apply_suggests_a_sidecar_next_to_ceph_mgr()
    {
        var client = new ModuleClient(static (_, _, _) => Task.FromResult(CommandResult.Failure(Errno.Invalid, "No handler found")), Token);

        var error = await Assert.ThrowsAsync<ApplyException>(client.RequireSupportAsync);

        Assert.EndsWith("next to ceph-mgr, start 'mgrp sidecar' and pass its --dir", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[]", OldInfo)]
    [InlineData("""[{"name": "ops", "fingerprint": "00"}]""", """{"routes_problem": "", "capabilities": {}}""")]
    public async Task Module_show_does_not_compare_with_an_old_host(string keys, string info)
    {
        await using var manager = new AdminSocketServer(
            new AdminSocketOptions { Path = new ClusterDirectory(_folder).AdminSocket },
            static () => CommandCatalog.ModuleHost.Table,
            (request, _) => Task.FromResult(CommandResult.Success($"{request.Command["prefix"]}" == "module info" ? info : keys)),
            NullLogger<AdminSocketServer>.Instance);
        manager.Start();

        var error = await Assert.ThrowsAsync<CommandLineException>(() => InstalledModule.ReadAsync("rest", ["--dir", _folder], Token));

        Assert.Equal(Refusal, error.Message);
    }
}
