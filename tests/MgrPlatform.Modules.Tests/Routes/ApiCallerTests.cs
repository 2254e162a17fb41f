using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Tests.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Routes;

/// <summary>What only <c>rest</c> as it is shipped may do: name a command's caller, and pass on writes while it is observed.</summary>
public sealed class ApiCallerTests : IAsyncLifetime
{
    private const string Declarations = """
        {"commands": [{"cmd": "approve", "desc": "Approve", "perm": "rw"}], "routes": [{"method": "POST", "path": "/"}]}
        """;

    private const string Approve = """
        {"target": "mgr", "cmd": {"prefix": "approve", "mgrp_caller": {"identity": "ada", "key": "ada-2"}}}
        """;

    private readonly FakeHost _host = new();
    private ModuleAgent _quotas = null!;
    private JsonNode? _received;
    private string? _trigger;

    public async ValueTask InitializeAsync()
    {
        _host.Backend.Enable("quotas");
        _quotas = await _host.RunAsync("quotas", Declarations, call =>
        {
            _received = JsonNode.Parse($"{call.Parameters}");
            _trigger = _host.Get<ActionTriggers>().Describe(_quotas, _quotas.Current!.Number, JsonElement.Parse("{}"));
            call.Reply(call.Method == "route" ? "{}" : """{"retval": 0, "stdout": "", "stderr": ""}""");
        });
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task The_module_gets_the_identity_and_both_action_logs_name_the_key()
    {
        await _host.CallAsync(Add("rest", isBundled: true), "send_command", Approve);

        Assert.Equal(("ada", """{"prefix":"approve"}"""), ($"{_received!["caller"]}", _received["cmd"]!.ToJsonString()));
        Assert.Equal("command 'approve' by ada (API key ada-2)", _trigger);
        var action = Assert.Single(_host.Get<ActionLog>().Of("rest"));
        Assert.Equal("request by ada (API key ada-2)", action.Trigger);
        Assert.DoesNotContain("mgrp_caller", action.Command, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("rest", false)]
    [InlineData("webhook", true)]
    public async Task Another_module_cannot_name_a_caller(string name, bool isBundled)
    {
        await _host.CallAsync(Add(name, isBundled), "send_command", Approve);

        Assert.Equal($"mgr.{_host.Backend.Identity.ManagerId}.{name}", $"{_received!["caller"]}");
        Assert.DoesNotContain("ada", $"{_received} {_trigger} {Assert.Single(_host.Get<ActionLog>().Of(name))}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("rest", true, "rest", null)]
    [InlineData("rest", true, "rest quotas", "quotas")]
    [InlineData("rest", false, "rest", "rest")]
    [InlineData("webhook", true, "webhook", "webhook")]
    public async Task A_route_needs_only_its_own_module_in_act_mode(string name, bool isBundled, string observed, string? advised)
    {
        var sender = Add(name, isBundled);
        foreach (var module in observed.Split(' '))
        {
            await _host.Backend.SetStoreAsync(ModuleModes.Prefix + module, ModuleModes.Observe, TestContext.Current.CancellationToken);
        }

        var error = await Record.ExceptionAsync(
            () => _host.CallAsync(sender, "call_route", """{"module": "quotas", "method": "POST", "path": "/", "may_write": true}"""));

        Assert.Equal(advised is null ? null : $"ceph module mode {advised} act", error?.Message.Split("run: ")[^1]);
        Assert.Equal(advised is null, _received is not null);
        var own = await Assert.ThrowsAsync<ModuleCallException>(() => _host.CallAsync(sender, "send_command", Approve));
        Assert.Equal(-Errno.PermissionDenied, own.Errno);
    }

    private ModuleAgent Add(string name, bool isBundled) => _host.Add(
        name, new() { CallRoutes = true, Commands = ["approve"] }, isBundled ? Path.Combine(AppContext.BaseDirectory, "plugins") : "/opt");
}
