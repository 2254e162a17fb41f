using MgrPlatform.Manager.Role;

namespace MgrPlatform.Manager.Tests.Role;

public sealed class RoleMachineTests
{
    private readonly RoleScene _scene = new();

    [Fact]
    public void A_manager_that_no_map_names_beacons_every_two_seconds_as_a_standby()
    {
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));
        _scene.Map(active: 17);

        _scene.Wait(10);

        Assert.InRange(_scene.Beacons.Count(), 5, 6);
        Assert.All(_scene.Beacons, beacon =>
        {
            Assert.False(beacon.Available);
            Assert.Empty(beacon.ServerAddresses.Addresses);
            Assert.Empty(beacon.Commands);
        });
        Assert.Equal(ManagerRole.Standby, _scene.Machine.Role);
    }

    [Fact]
    public void An_idle_manager_needs_no_tick_between_its_beacons()
    {
        _scene.MakeAvailable("fs status").Wait(4);
        Assert.Equal(TimeSpan.FromSeconds(2), _scene.Machine.IdleTime(_scene.Now));

        _scene.Do(new RoleInput.CommandsChanged([RoleScene.Command("fs top")]));

        Assert.Equal(TimeSpan.Zero, _scene.Machine.IdleTime(_scene.Now));
    }

    [Fact]
    public void Without_a_global_id_nothing_is_sent()
    {
        _scene.Wait(10);

        Assert.Empty(_scene.Beacons);
    }

    [Fact]
    public void A_manager_that_the_map_names_starts_and_is_available_only_when_it_listens_and_its_modules_have_settled()
    {
        _scene.Do(new RoleInput.CommandsChanged([RoleScene.Command("fs status")]));
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));

        Assert.Contains(_scene.Map(RoleScene.Gid), static effect => effect is RoleEffect.Start);
        _scene.Wait(2);
        Assert.False(_scene.LastBeacon.Available);
        _scene.Do(new RoleInput.Started(RoleScene.Addresses));
        Assert.Equal(ManagerRole.Starting, _scene.Machine.Role);
        _scene.Do(new RoleInput.Settled());

        Assert.True(_scene.LastBeacon.Available);
        Assert.Equal(RoleScene.Addresses, _scene.LastBeacon.ServerAddresses);
        Assert.Equal("fs status", Assert.Single(_scene.LastBeacon.Commands).Signature);
        Assert.Contains(_scene.Map(RoleScene.Gid, available: true), static effect => effect is RoleEffect.Available);
        Assert.True(_scene.Machine.IsAvailable);
    }

    [Fact]
    public void Module_clients_are_announced_within_a_tick_of_activation_and_not_on_a_standby()
    {
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));
        _scene.Map(active: 17);
        _scene.Do(new RoleInput.ClientsChanged([new("volumes", RoleScene.Addresses)]));
        _scene.Wait(2);
        Assert.Empty(_scene.LastBeacon.ClientNames);

        _scene.Map(RoleScene.Gid);
        _scene.Wait(0.25);
        Assert.Equal(["volumes"], _scene.LastBeacon.ClientNames);
        Assert.Equal([RoleScene.Addresses], _scene.LastBeacon.ClientAddresses);
    }

    [Fact]
    public void The_address_of_a_new_service_is_announced_within_a_tick()
    {
        _scene.MakeAvailable("a");

        _scene.Do(new RoleInput.ServicesChanged(new Dictionary<string, string> { ["rest"] = "https://host:8002/" }));
        _scene.Wait(0.25);

        Assert.Equal("https://host:8002/", _scene.LastBeacon.Services["rest"]);
    }

    [Fact]
    public void Clients_added_in_one_tick_share_a_beacon_and_a_removal_sends_no_extra_beacon()
    {
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));
        _scene.Map(RoleScene.Gid);
        _scene.Wait(2);
        var before = _scene.Beacons.Count();

        _scene.Do(new RoleInput.ClientsChanged([new("volumes", RoleScene.Addresses)]));
        _scene.Do(new RoleInput.ClientsChanged([new("volumes", RoleScene.Addresses), new("nfs", RoleScene.Addresses)]));
        Assert.Equal(before, _scene.Beacons.Count());
        _scene.Wait(0.25);
        Assert.Equal(before + 1, _scene.Beacons.Count());
        Assert.Equal(["volumes", "nfs"], _scene.LastBeacon.ClientNames);

        _scene.Do(new RoleInput.ClientsChanged([new("nfs", RoleScene.Addresses)]));
        _scene.Wait(1);
        Assert.Equal(before + 1, _scene.Beacons.Count());
        _scene.Wait(1);
        Assert.Equal(["nfs"], _scene.LastBeacon.ClientNames);
    }

    [Fact]
    public void A_module_that_never_comes_up_does_not_keep_the_manager_from_serving()
    {
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));
        _scene.Map(RoleScene.Gid);
        _scene.Do(new RoleInput.Started(RoleScene.Addresses));

        _scene.Wait(6);

        Assert.True(_scene.LastBeacon.Available);
    }

    [Fact]
    public void Beacons_omit_the_command_table_once_the_map_shows_the_manager_available()
    {
        _scene.MakeAvailable("fs status");

        _scene.Wait(4);

        Assert.True(_scene.LastBeacon.Available);
        Assert.Empty(_scene.LastBeacon.Commands);
    }

    [Fact]
    public void Several_command_table_changes_are_published_by_toggling_available_once()
    {
        _scene.MakeAvailable("fs status");
        _scene.Wait(6);
        var before = _scene.Beacons.Count();
        foreach (var last in new[] { "hot a", "hot b", "hot c" })
        {
            _scene.Do(new RoleInput.CommandsChanged([RoleScene.Command("fs status"), RoleScene.Command(last)]));
            _scene.Wait(0.25);
        }

        _scene.Wait(0.75);
        var withdrawn = _scene.LastBeacon;
        Assert.False(withdrawn.Available);
        Assert.Equal(RoleScene.Addresses, withdrawn.ServerAddresses);
        Assert.Contains(withdrawn.Commands, static command => command.Signature == "hot c");
        _scene.Map(RoleScene.Gid, available: false);
        Assert.True(_scene.LastBeacon.Available);
        Assert.Contains(_scene.LastBeacon.Commands, static command => command.Signature == "hot c");
        _scene.Map(RoleScene.Gid, available: true);
        _scene.Wait(10);

        Assert.True(_scene.Machine.IsAvailable);
        Assert.Single(_scene.Beacons.Skip(before), static beacon => !beacon.Available);
    }

    [Fact]
    public void A_change_while_a_command_table_is_being_published_toggles_available_again()
    {
        _scene.MakeAvailable("a");
        _scene.Wait(6);
        _scene.Do(new RoleInput.CommandsChanged([RoleScene.Command("b")]));
        _scene.Wait(1);
        _scene.Map(RoleScene.Gid, available: false);
        _scene.Do(new RoleInput.CommandsChanged([RoleScene.Command("c")]));
        Assert.Equal("b", Assert.Single(_scene.LastBeacon.Commands).Signature);

        _scene.Map(RoleScene.Gid, available: true);
        _scene.Wait(6);

        Assert.False(_scene.LastBeacon.Available);
        Assert.Equal("c", Assert.Single(_scene.LastBeacon.Commands).Signature);
    }

    [Fact]
    public void A_reverted_command_table_change_does_not_toggle_available()
    {
        _scene.MakeAvailable("a");
        _scene.Wait(6);
        _scene.Do(new RoleInput.CommandsChanged([]));
        _scene.Do(new RoleInput.CommandsChanged([RoleScene.Command("a")]));

        _scene.Wait(10);

        Assert.DoesNotContain(_scene.Beacons.Skip(5), static beacon => !beacon.Available);
    }

    [Fact]
    public void Monitors_with_live_updates_are_sent_the_table_without_a_toggle_until_they_confirm_it()
    {
        _scene.Do(new RoleInput.MonitorsKnown(TakeTables: true));
        _scene.MakeAvailable("a");
        _scene.Wait(3);
        var before = _scene.Beacons.Count();
        _scene.Do(new RoleInput.CommandsChanged([RoleScene.Command("b")]));

        var outdated = _scene.LastBeacon.Metadata;
        _scene.Wait(600);
        _scene.Do(new RoleInput.MetadataStored(outdated, _scene.Machine.MapEpoch));
        _scene.Wait(2);

        Assert.All(_scene.Beacons.Skip(before), static beacon => Assert.True(beacon.Available));
        Assert.Equal("b", Assert.Single(_scene.LastBeacon.Commands).Signature);
        Assert.False(_scene.Machine.HasPublished([RoleScene.Command("b")]));
        _scene.Do(new RoleInput.MetadataStored(_scene.LastBeacon.Metadata, _scene.Machine.MapEpoch));
        _scene.Wait(2);
        Assert.Empty(_scene.LastBeacon.Commands);
        Assert.True(_scene.Machine.HasPublished([RoleScene.Command("b")]));

        _scene.Map(RoleScene.Gid, available: true); // A delayed beacon may have replaced the table.
        _scene.Do(new RoleInput.MetadataStored(_scene.LastBeacon.Metadata, _scene.Machine.MapEpoch - 1));
        Assert.True(_scene.Machine.HasUnconfirmedTable);
    }

    [Fact]
    public void An_unconfirmed_table_is_published_by_toggling_available_after_a_move_to_ceph_mon()
    {
        _scene.Do(new RoleInput.MonitorsKnown(TakeTables: true));
        _scene.MakeAvailable("a");
        _scene.Do(new RoleInput.CommandsChanged([RoleScene.Command("b")]));
        _scene.Wait(10);

        _scene.Do(new RoleInput.MonitorsKnown(TakeTables: false));
        _scene.Wait(1);

        Assert.False(_scene.LastBeacon.Available);
        Assert.Equal("b", Assert.Single(_scene.LastBeacon.Commands).Signature);
    }

    [Fact]
    public void A_replaced_manager_stops_everything_and_stands_by_again_with_a_new_global_id()
    {
        _scene.MakeAvailable("a");

        var effects = _scene.Map(active: 17);

        Assert.Contains("mgr.x is active now", Assert.Single(effects.OfType<RoleEffect.Stop>()).Reason, StringComparison.Ordinal);
        Assert.Empty(_scene.Wait(4));
        Assert.IsType<RoleEffect.RenewGlobalId>(Assert.Single(_scene.Do(new RoleInput.Stopped())));
        Assert.Equal(ManagerRole.Standby, _scene.Machine.Role);

        // A reconnection and a delayed beacon still had the old ID.
        Assert.Empty(_scene.Do(new RoleInput.Identified(RoleScene.Gid)));
        Assert.Empty(_scene.Map(RoleScene.Gid, term: 2));
        Assert.Empty(_scene.Wait(4));

        _scene.Do(new RoleInput.Identified(5000));
        Assert.Equal((5000UL, false), (_scene.LastBeacon.Gid, _scene.LastBeacon.Available));
        Assert.Empty(_scene.LastBeacon.ServerAddresses.Addresses);
        Assert.Contains(_scene.Map(5000, term: 3), static effect => effect is RoleEffect.Start);
    }

    [Fact]
    public void A_manager_that_becomes_active_again_while_it_stops_starts_when_it_has_stopped()
    {
        _scene.MakeAvailable("a");
        _scene.Map(active: 17);
        Assert.DoesNotContain(_scene.Map(RoleScene.Gid, term: 3), static effect => effect is RoleEffect.Start);

        Assert.Contains(_scene.Do(new RoleInput.Stopped()), static effect => effect is RoleEffect.Start);
    }

    [Fact]
    public void A_manager_that_is_failed_and_reactivated_in_one_map_restarts_its_term()
    {
        _scene.MakeAvailable("a");

        var effects = _scene.Map(RoleScene.Gid, available: false, term: 9);

        Assert.Contains(effects, static effect => effect is RoleEffect.Stop);
        Assert.Contains(_scene.Do(new RoleInput.Stopped()), static effect => effect is RoleEffect.Start);
    }

    [Fact]
    public void Another_global_id_ends_the_term()
    {
        _scene.MakeAvailable("a");

        Assert.Contains(_scene.Do(new RoleInput.Identified(4243)), static effect => effect is RoleEffect.Stop);
        Assert.Equal(4243UL, _scene.LastBeacon.Gid);
        Assert.False(_scene.LastBeacon.Available);
    }

    [Fact]
    public void Enabling_a_module_changes_the_modules_that_run_and_nothing_else()
    {
        _scene.MakeAvailable("a");

        var effects = _scene.Map(RoleScene.Gid, available: true, modules: ["hello"], alwaysOn: ["balancer"]);

        Assert.Equal(["balancer", "hello"], Assert.IsType<RoleEffect.RunModules>(Assert.Single(effects)).Modules);
        Assert.Equal(
            ["balancer"],
            Assert.IsType<RoleEffect.RunModules>(
                Assert.Single(_scene.Map(RoleScene.Gid, available: true, alwaysOn: ["balancer"]))).Modules);
        Assert.Empty(_scene.Map(RoleScene.Gid, available: true, alwaysOn: ["balancer"]));
    }

    [Fact]
    public void A_standby_tracks_the_enabled_modules_so_that_it_can_keep_them_warm()
    {
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));

        var effects = _scene.Map(active: 17, modules: ["hello"], alwaysOn: ["balancer"]);

        Assert.Equal(["balancer", "hello"], Assert.IsType<RoleEffect.RunModules>(Assert.Single(effects)).Modules);
        Assert.Equal(ManagerRole.Standby, _scene.Machine.Role);
    }

    [Fact]
    public void A_map_that_is_older_than_the_known_one_is_ignored()
    {
        _scene.MakeAvailable("a");

        Assert.Empty(_scene.Do(new RoleInput.MapChanged(new() { Epoch = 1, ActiveGid = 17 })));
        Assert.True(_scene.Machine.IsAvailable);
    }

    [Fact]
    public void The_beacon_interval_does_not_drift_over_a_day()
    {
        _scene.MakeAvailable("a");
        var before = _scene.Beacons.Count();

        _scene.Wait(24 * 60 * 60);

        Assert.Equal(24 * 60 * 60 / 2, _scene.Beacons.Count() - before);
    }

    [Fact]
    public void A_dismissed_manager_stops_and_waits_for_the_next_manager_map()
    {
        _scene.MakeAvailable("fs status");

        Assert.Contains(_scene.Do(new RoleInput.Dismissed()), static effect => effect is RoleEffect.Stop);
        Assert.DoesNotContain(_scene.Do(new RoleInput.Stopped()), static effect => effect is RoleEffect.Start);
        _scene.Do(new RoleInput.Identified(5000));
        _scene.Wait(4);
        Assert.Equal(ManagerRole.Standby, _scene.Machine.Role);
        Assert.False(_scene.LastBeacon.Available);
        _scene.Map(active: 17, term: 2);
        Assert.Contains(_scene.Map(5000, term: 3), static effect => effect is RoleEffect.Start);
    }

    [Fact]
    public void A_dismissal_that_comes_after_the_map_changes_nothing()
    {
        _scene.MakeAvailable("fs status");
        _scene.Map(active: 17, term: 2);
        _scene.Do(new RoleInput.Stopped());
        _scene.Do(new RoleInput.Identified(5000));

        Assert.Empty(_scene.Do(new RoleInput.Dismissed()));
        Assert.Contains(_scene.Map(5000, term: 3), static effect => effect is RoleEffect.Start);
        Assert.DoesNotContain(_scene.Do(new RoleInput.Dismissed()), static effect => effect is RoleEffect.Stop);
    }

    [Fact]
    public void A_standby_that_cannot_decode_a_map_sends_no_beacons_and_does_not_start()
    {
        var scene = new RoleScene();
        scene.Do(new RoleInput.MapProblemChanged("cannot decode the FsMap"));

        scene.Do(new RoleInput.Identified(RoleScene.Gid));
        scene.Map(RoleScene.Gid);
        scene.Wait(10);

        Assert.Empty(scene.Beacons);
        Assert.Equal(ManagerRole.Standby, scene.Machine.Role);
    }

    [Fact]
    public void An_active_manager_that_cannot_decode_a_map_stops_and_is_silent_until_maps_decode_again()
    {
        var scene = new RoleScene().MakeAvailable();

        var effects = scene.Do(new RoleInput.MapProblemChanged("cannot decode the OsdMap"));

        Assert.Equal(new RoleEffect.Stop("cannot decode the OsdMap"), Assert.Single(effects));
        Assert.Empty(scene.Do(new RoleInput.Stopped()));
        Assert.Empty(scene.Wait(10));
        scene.Map(active: 1);
        scene.Do(new RoleInput.MapProblemChanged(null));
        Assert.NotEmpty(scene.Wait(1).OfType<RoleEffect.Send>());
        Assert.Equal(ManagerRole.Standby, scene.Machine.Role);
    }
}
