using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class ModuleTests
{
    [Fact]
    public async Task A_property_is_declared_as_an_option_with_its_initial_value()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>();

        var options = host.Declarations["options"]!.AsArray().ToDictionary(option => (string)option!["name"]!, option => option!);

        Assert.Equal(("str", "world"), ((string?)options["place"]["type"], (string?)options["place"]["default"]));
        Assert.Equal("""["world","moon"]""", options["place"]["enum_allowed"]!.ToJsonString());
        Assert.Equal(
            ("int", 5, 1L, 60L),
            ((string?)options["interval"]["type"], (int)options["interval"]["default"]!,
                (long)options["interval"]["min"]!, (long)options["interval"]["max"]!));
        Assert.Equal(("secs", 2.5), ((string?)options["wait_timeout"]["type"], (double)options["wait_timeout"]["default"]!));
    }

    [Fact]
    public async Task A_per_manager_value_applies_only_to_localized_options()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>(setup => setup.Options["x/place"] = "moon");

        Assert.Equal("world", host.Module.Place);
        Assert.Equal("moon", host.Module.Host.Options.Find("place"));
    }

    [Fact]
    public async Task A_per_manager_value_overrides_the_global_value()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>(setup =>
        {
            setup.Options["interval"] = "7";
            setup.Options["x/interval"] = "9";
        });

        Assert.Equal(9, host.Module.Interval);
        await host.SetOptionAsync("x/interval", null);
        Assert.Equal(7, host.Module.Interval);
        await host.SetOptionAsync("interval", null);
        Assert.Equal(5, host.Module.Interval);
    }

    [Fact]
    public async Task A_changed_option_reaches_the_property_before_the_module_is_notified()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>();

        await host.SetOptionAsync("place", "moon");

        Assert.Equal(1, host.Module.ConfigChanges);
        Assert.Equal("Hello, moon!", (await host.CommandAsync("hello")).Output);
    }

    [Fact]
    public async Task A_command_sees_a_changed_option_even_if_the_change_handler_is_slow()
    {
        await using var host = await FakeModuleHost.StartAsync<SlowToTakeOptions>();

        var change = host.SetOptionAsync("place", "moon");
        var reply = host.CommandAsync("place");
        Assert.False(reply.IsCompleted);
        host.Module.Go.SetResult();

        Assert.Equal("moon", (await reply).Output);
        await change;
    }

    [Fact]
    public async Task A_stored_value_of_the_wrong_type_fails_the_start()
    {
        var error = await Assert.ThrowsAsync<ModuleCallException>(
            () => FakeModuleHost.StartAsync<Sample>(setup => setup.Options["interval"] = "often"));

        Assert.Contains("/interval has an invalid value; expected the type int", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_value_that_becomes_invalid_fails_every_call_and_ends_the_run()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>();

        await host.SetOptionAsync("interval", "often");

        Assert.Contains("/interval has an invalid value", (await host.CommandAsync("hello")).Status, StringComparison.Ordinal);
        Assert.True(host.ServeEnded);
        Assert.Equal(0, host.Module.ConfigChanges);
    }

    [Fact]
    public async Task A_key_that_was_written_can_be_read_at_once()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>();

        var reply = await host.CommandAsync("remember", new() { ["key"] = "k", ["value"] = "v" });

        Assert.Equal("v", reply.Output);
    }

    [Fact]
    public async Task Serve_runs_after_start_and_ends_with_shutdown()
    {
        var host = await FakeModuleHost.StartAsync<Sample>();
        await host.UntilAsync(h => h.Health.ContainsKey("SAMPLE"));
        await host.UntilAsync(h => h.Log.Any(line => line.Message == "serving world"));

        await host.StopAsync();

        Assert.True(host.Module.ShutDown);
        Assert.False(host.ServeEnded);
        await host.DisposeAsync();
    }

    [Fact]
    public async Task A_serve_that_fails_is_reported_with_its_traceback()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>(setup => setup.Options["fail"] = "yes");

        await host.UntilAsync(h => h.ServeEnded);

        Assert.Contains("serve failed", host.ServeError, StringComparison.Ordinal);
        Assert.Contains("Sample.cs:line", host.ServeError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Notifications_are_subscribed_to_and_delivered()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>();

        await host.NotifyAsync(NotifyType.OsdMap);
        await host.NotifyAsync(NotifyType.ClusterLog, """{"message": "osd.1 is slow"}""");

        Assert.Equal(["osd_map", "osd.1 is slow"], host.Module.Notified);
        Assert.Equal(["clog", "osd_map"], host.Declarations["notify_types"]!.AsArray().Select(static type => $"{type}").Order());
    }

    [Fact]
    public async Task A_document_that_has_not_changed_is_the_same_object()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>(setup => setup.Documents["osd_map"] = """{"osds": [1, 2]}""");

        var first = await host.Module.Host.GetAsync("osd_map", TestContext.Current.CancellationToken);
        var again = await host.Module.Host.GetAsync("osd_map", TestContext.Current.CancellationToken);
        host.SetDocument("osd_map", """{"osds": [1, 2, 3]}""");
        var changed = await host.Module.Host.GetAsync("osd_map", TestContext.Current.CancellationToken);

        Assert.Same(first, again);
        Assert.Equal(2, changed!.Version);
        Assert.Equal("3", (await host.CommandAsync("osd count", format: "json")).Output);
    }

    [Fact]
    public void The_host_is_not_available_in_the_constructor()
    {
        var error = Assert.Throws<InvalidOperationException>(() => new Sample().Host);

        Assert.Contains("constructor", error.Message, StringComparison.Ordinal);
    }
}
