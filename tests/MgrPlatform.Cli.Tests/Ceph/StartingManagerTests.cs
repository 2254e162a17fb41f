using System.Text.Json.Nodes;
using MgrPlatform.CephTool;
using MgrPlatform.CephTool.Advice;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class StartingManagerTests
{
    [Theory]
    [InlineData("MgrPlatform 0.9.0", "The mgrp manager mgr.x is active, but has not finished starting.")]
    [InlineData("618f440892089921c3e944a991122ddc44e60516", "'module ls' needs an active mgrp manager. If one is a standby")]
    public async Task A_command_that_the_monitors_do_not_list_yet_is_explained_by_the_active_manager(string build, string expected)
    {
        var advisor = new CommandAdvisor(CephArguments.Parse(["module", "ls"]), CommandTable.Empty);
        await using var cluster = new Monitors($"ceph version 16.2.15 ({build}) pacific (stable)");

        var advice = await advisor.ForClusterAsync(cluster, TestContext.Current.CancellationToken);

        Assert.StartsWith(expected, advice.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MgrPlatform 0.9.0", "The mgrp manager mgr.x is active, but has not finished starting.")]
    [InlineData("618f440892089921c3e944a991122ddc44e60516", "The cluster's manager does not have 'module ls', but a sidecar")]
    public async Task A_sidecar_is_suggested_only_if_no_mgrp_manager_is_starting(string build, string expected)
    {
        var advisor = new CommandAdvisor(CephArguments.Parse(["module", "ls"]), CommandTable.Empty);
        await using var cluster = new Monitors($"ceph version 16.2.15 ({build}) pacific (stable)");
        var folder = Directory.CreateTempSubdirectory("mgrp-");
        try
        {
            await using var sidecar = new AdminSocketServer(
                new AdminSocketOptions { Path = Path.Combine(folder.FullName, "sidecar.asok") },
                static () => CommandCatalog.ModuleHost.Table,
                (_, _) => Task.FromResult(CommandResult.Success($$"""{"fsid": "{{cluster.Fsid}}"}""")),
                NullLogger<AdminSocketServer>.Instance);
            sidecar.Start();
            using var pointer = DirectoryPointers.Sidecars.Raise(cluster.Fsid, folder.FullName);

            var advice = await advisor.ForClusterAsync(cluster, TestContext.Current.CancellationToken);

            Assert.StartsWith(expected, advice.Text, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private sealed class Monitors(string version) : ICluster
    {
        public bool IsReefOrNewer => false;

        public bool DescribesNamedArguments => false;

        public string Fsid { get; } = $"{Guid.NewGuid()}";

        public Task<CommandResult> SendAsync(
            CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
            Task.FromResult(CommandResult.Success(
                $"{command["prefix"]}" == "mgr stat" ? """{"active_name": "x"}""" : $$"""{"ceph_version": "{{version}}"}"""));

        public Task<CommandResult> PingAsync(string monitor, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task WatchAsync(string level, Action<string, string> print, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
