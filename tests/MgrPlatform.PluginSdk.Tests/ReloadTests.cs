using System.Text.Json.Nodes;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class ReloadTests
{
    [Theory]
    [InlineData(ShutdownReason.Reload, 4)]
    [InlineData(ShutdownReason.Disable, null)]
    [InlineData(ShutdownReason.Failover, null)]
    [InlineData(ShutdownReason.Exit, null)]
    public async Task A_module_gets_the_reason_and_exports_its_state_only_for_a_reload(ShutdownReason reason, int? exported)
    {
        await using var host = await FakeModuleHost.StartAsync<Keeping>(static setup => setup.State = 3);

        var state = await host.StopAsync(reason);

        Assert.Equal((reason, exported), (host.Module.Reason, (int?)state));
    }

    [Fact]
    public async Task A_module_without_state_declares_none_so_that_its_commands_never_wait()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>();

        Assert.Equal((false, false), ((bool)host.Declarations["exports_state"]!, (bool)host.Declarations["imports_state"]!));
    }

    [Fact]
    public async Task A_method_that_only_has_the_name_of_the_migration_step_is_not_declared_as_one()
    {
        await using var host = await FakeModuleHost.StartAsync<WithOwnMigration>();

        Assert.False((bool)host.Declarations["migrates_store"]!);
    }

    private sealed class WithOwnMigration : MgrModule
    {
        internal new Task MigrateStoreAsync(int fromVersion, CancellationToken cancellationToken) =>
            Host.Store.RemoveAsync($"v{fromVersion}", cancellationToken);
    }

    private sealed class Keeping : MgrModule
    {
        private int _count;

        public ShutdownReason? Reason { get; private set; }

        protected override Task ImportStateAsync(JsonNode state, CancellationToken cancellationToken)
        {
            _count = (int)state;
            return Task.CompletedTask;
        }

        protected override Task ShutdownAsync(ShutdownReason reason, CancellationToken cancellationToken)
        {
            Reason = reason;
            return Task.CompletedTask;
        }

        protected override Task<JsonNode?> ExportStateAsync(CancellationToken cancellationToken) => Task.FromResult<JsonNode?>(_count + 1);
    }
}
