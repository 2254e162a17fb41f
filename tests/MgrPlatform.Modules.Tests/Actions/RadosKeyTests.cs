using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Tests.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class RadosKeyTests : IAsyncDisposable
{
    private readonly FakeHost _host = new(
        new RadosLogin("mgr.x", "ceph", "/nowhere/ceph.conf", ImmutableSortedDictionary<string, string>.Empty)
        {
            ConfigurationContent = "as it was read"u8.ToArray(),
        });

    private readonly ModuleAgent _agent;

    public RadosKeyTests() => _agent = _host.Add("images", new PluginCapabilities { Rados = true });

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_configuration_that_can_no_longer_be_opened_is_passed_as_a_private_copy()
    {
        var login = await LoginAsync();

        Assert.Equal(("mgr.x", "as it was read"), ($"{login["name"]}", Read(login["conf"])));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode($"{login["conf"]}"));
    }

    [Theory]
    [InlineData("allow r class-read")]
    [InlineData("allow r pool=a namespace=b, allow class-read object_prefix rbd_")]
    public async Task An_observed_module_gets_its_own_key_and_cannot_register_an_address(string caps)
    {
        ReplyWith(caps);
        await ObserveAsync();

        var login = await LoginAsync();
        await _host.CallAsync(_agent, "register_client", """{"addresses": "10.0.0.1:0/1"}""");

        Assert.Equal(("client.mgrp-reader.images", "minimal"), ($"{login["name"]}", Read(login["conf"])));
        Assert.Equal("[client.mgrp-reader.images]\nkey = AQD0\n", Read(login["options"]!["keyring"]));
        Assert.Empty(_host.Backend.Clients);
    }

    [Theory]
    [InlineData("allow rw")]
    [InlineData("allow rx")]
    [InlineData("allow r class-write")]
    [InlineData("allow r pool=a, allow *")]
    [InlineData("allow r pool=a;allow w")]
    [InlineData("profile rbd")]
    public async Task A_key_that_may_write_is_refused(string caps)
    {
        ReplyWith(caps);
        await ObserveAsync();

        var error = await Assert.ThrowsAsync<ModuleCallException>(LoginAsync);

        Assert.Contains("ceph auth caps client.mgrp-reader.images mon", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Errno.NotFound, "ceph auth get-or-create client.mgrp-reader.images")]
    [InlineData(Errno.TimedOut, "from the monitors: the reason")]
    public async Task Without_its_own_key_an_observed_module_gets_none(int errno, string message)
    {
        _host.Backend.Reply = (_, _) => CommandResult.Failure(errno, "the reason");
        await ObserveAsync();

        var error = await Assert.ThrowsAsync<ModuleCallException>(LoginAsync);

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_module_cannot_be_observed_until_the_run_with_the_managers_key_has_exited()
    {
        await LoginAsync();

        var error = await Assert.ThrowsAsync<CommandException>(ObserveAsync);

        Assert.Contains("'ceph mgr module disable images'", error.Message, StringComparison.Ordinal);
        _host.Get<FeatureRegistry>().RunEnded!("images", 1);
        await ObserveAsync();
        Assert.True(_host.Get<ModuleModes>().IsObserved("images"));
    }

    private static string Read(JsonNode? path) => File.ReadAllText($"{path}");

    private void ReplyWith(string caps) => _host.Backend.Reply = (_, command) => CommandResult.Success(
        $"{command["prefix"]}" == "auth get" ? $$"""[{"key": "AQD0", "caps": {"mon": "allow r", "osd": "{{caps}}"} }]""" : "minimal");

    private Task ObserveAsync() => _host.Get<ModuleModes>().ObserveAsync(_agent.Plugin!, TestContext.Current.CancellationToken);

    private Task<JsonNode> LoginAsync() => _host.CallAsync(_agent, "get_rados", "{}");
}
