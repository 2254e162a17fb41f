using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Services;

public sealed class CommandRoutingTests : IAsyncDisposable
{
    private readonly FakeHost _host = new();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("pg stat", "", "mgr")]
    [InlineData("pg deep-scrub", "", "mgr")]
    [InlineData("service dump", "", "mgr")]
    [InlineData("pg map", "", "mon")]
    [InlineData("osd purge", "", "mon")]
    [InlineData("pg stat", "a", "mon")]
    public async Task A_manager_command_that_the_monitors_would_deny_goes_to_the_manager(string prefix, string id, string target)
    {
        var agent = _host.Add("sender", new PluginCapabilities { Commands = [prefix] });

        var command = SampleCommand.Of(new("mon", id), prefix);
        await _host.CallAsync(agent, "send_command", $$"""{"target": "mon", "id": "{{id}}", "cmd": {{command}} }""");

        Assert.Equal(target, Assert.Single(_host.Backend.Sent, sent => $"{sent.Command["prefix"]}" == prefix).Target.Type);
    }
}
