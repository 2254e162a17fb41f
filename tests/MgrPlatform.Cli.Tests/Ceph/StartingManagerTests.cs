using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Advice;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class StartingManagerTests
{
    [Theory]
    [InlineData("MgrPlatform 0.9.0", "The mgrp manager mgr.x is active, but has not finished starting.")]
    [InlineData("618f440892089921c3e944a991122ddc44e60516", "'module ls' needs an mgrp manager, and this cluster has none.")]
    public async Task A_command_that_the_monitors_do_not_list_yet_is_explained_by_the_active_manager(string build, string expected)
    {
        var advisor = new CommandAdvisor(CephArguments.Parse(["module", "ls"]), CommandTable.Empty);
        await using var cluster = new Monitors($"ceph version 16.2.15 ({build}) pacific (stable)");

        var advice = await advisor.ForClusterAsync(cluster, TestContext.Current.CancellationToken);

        Assert.StartsWith(expected, advice.Text, StringComparison.Ordinal);
    }

    private sealed class Monitors(string version) : ICluster
    {
        public bool IsReefOrNewer => false;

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
