using MgrPlatform.CephTool;
using MgrPlatform.CephTool.Advice;
using MgrPlatform.Cli.Packages;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Tests.Ceph;

/// <summary>The errors for a command that needs a module host, in a cluster whose manager is ceph-mgr.</summary>
public sealed class MissingHostTests : IDisposable
{
    // ceph-mgr puts this before its replies until all OSDs have reported.
    private const string RestartWarning = "Warning: due to ceph-mgr restart, some PG states may not be up to date\n";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("No handler found for 'module ls'", true)]
    [InlineData(RestartWarning + "No handler found for 'module ls'", true)]
    [InlineData(RestartWarning + "invalid format", false)]
    public void Only_a_command_without_a_handler_gets_advice(string status, bool expected)
    {
        var entry = CommandCatalog.ModuleHost.Table.Find("module ls")!;

        Assert.Equal(expected, CommandAdvisor.MayExplain(entry, CommandResult.Failure(Errno.Invalid, status)));
    }

    [Theory]
    [InlineData("")]
    [InlineData(RestartWarning)]
    public async Task Module_show_suggests_a_sidecar_or_the_offline_option(string warning)
    {
        await using var manager = new AdminSocketServer(
            new AdminSocketOptions { Path = new ClusterDirectory(_folder).AdminSocket },
            static () => CommandCatalog.ModuleHost.Table,
            (_, _) => Task.FromResult(CommandResult.Failure(Errno.Invalid, warning + "No handler found for 'module trust ls'")),
            NullLogger<AdminSocketServer>.Instance);
        manager.Start();

        var error = await Assert.ThrowsAsync<CommandLineException>(ReadModuleAsync);

        Assert.Equal(
            "the cluster's manager is not mgrp; pass the --dir of a sidecar, or --offline to show only the package", error.Message);
    }

    [Fact]
    public async Task A_sidecar_without_a_socket_may_be_waiting_for_the_monitors()
    {
        Directory.CreateDirectory(new ClusterDirectory(_folder).SidecarStore);

        var error = await Assert.ThrowsAsync<CommandLineException>(ReadModuleAsync);

        Assert.StartsWith($"the sidecar in {_folder} is not running; ", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("it may be waiting for the monitors", error.Message, StringComparison.Ordinal);
    }

    private Task<InstalledModule> ReadModuleAsync() =>
        InstalledModule.ReadAsync("hello", ["--dir", _folder], TestContext.Current.CancellationToken);
}
