using MgrPlatform.Manager.Role;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Tests.Role;

/// <summary>Beside a monitor that takes a list of modules as Ceph's does: only when a name or "can run" differs.</summary>
public sealed class ModuleListingTests
{
    private readonly RoleScene _scene = new();

    [Fact]
    public void A_module_keeps_the_options_in_the_first_map_until_it_has_been_loaded()
    {
        var listing = new ModuleListing();
        listing.Want([Module("hello", "log_level")], unknown: ["hello"]);

        listing.Inherit(new MgrMap { Epoch = 1, AvailableModules = [Module("hello", "port"), Module("removed")] });
        listing.Inherit(new MgrMap { Epoch = 2 });
        Assert.Equal(["log_level", "port"], Assert.Single(listing.Wanted).Options.Keys);

        listing.Want([Module("hello", "place")], unknown: []);
        Assert.Equal(["place"], Assert.Single(listing.Wanted).Options.Keys);
    }

    [Theory]
    [InlineData("30d", "a b", true)]
    [InlineData("30", "a c", true)]
    [InlineData("30", "b a", false)]
    public void The_list_is_reordered_for_a_changed_declaration_but_not_for_a_sorted_one(string value, string allowed, bool isReordered)
    {
        var listing = new ModuleListing();
        listing.Want([Declare(value, allowed), Module("status")], unknown: []);

        var sent = listing.Next([Declare("30", "a b"), Module("status")]);

        Assert.Equal(isReordered ? "status" : "hello", sent[0].Name);

        static MgrModule Declare(string value, string allowed) => Module("hello") with
        {
            Options = new Dictionary<string, MgrModuleOption>
            {
                ["keep"] = new() { DefaultValue = value, EnumAllowed = allowed.Split(' ') },
            },
        };
    }

    [Fact]
    public void Late_module_options_reach_monitors_that_compare_only_module_names()
    {
        _scene.Do(new RoleInput.ModulesChanged([Module("hello"), Module("status")]));
        _scene.MakeAvailable("a");
        var monitors = Listed();

        _scene.Do(new RoleInput.ModulesChanged([Module("hello", "place"), Module("status")]));
        Tell(monitors);
        _scene.Wait(2);

        Assert.Equal(["status", "hello"], Listed().Select(static module => module.Name));
        Assert.Equal(["place"], Listed()[1].Options.Keys);
        Tell(Listed());
        Assert.Equal(["hello", "status"], Listed().Select(static module => module.Name));
        Assert.Equal(["place"], Listed()[0].Options.Keys);
        var whole = Listed();
        Tell(whole);
        _scene.Wait(6);
        Assert.Equal(whole, Listed());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_first_available_beacon_has_the_options_of_the_started_modules(bool isInMap)
    {
        _scene.Do(new RoleInput.ModulesChanged([Module("hello"), Module("status")]));
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));
        var before = Listed();
        _scene.Map(RoleScene.Gid, activeModules: isInMap ? before : []);
        _scene.Do(new RoleInput.Started(RoleScene.Addresses));

        _scene.Do(new RoleInput.ModulesChanged([Module("hello", "place"), Module("status")]));
        _scene.Do(new RoleInput.Settled());

        Assert.Same(_scene.LastBeacon, Assert.Single(_scene.Beacons, static beacon => beacon.Available));
        Assert.NotEqual(before.Select(static module => module.Name), Listed().Select(static module => module.Name));
        Assert.Equal(["place"], Listed().Single(static module => module.Name == "hello").Options.Keys);
    }

    [Fact]
    public void The_module_list_is_unchanged_for_monitors_that_accept_option_updates()
    {
        _scene.Do(new RoleInput.MonitorsKnown(TakeTables: true));
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));
        _scene.Do(new RoleInput.ModulesChanged([Module("hello", "place")]));
        _scene.Map(active: 17, standbyModules: [Module("hello")]);

        _scene.Wait(2);

        Assert.Equal(["place"], Assert.Single(Listed()).Options.Keys);
    }

    [Fact]
    public void Module_options_of_a_standby_reach_monitors_that_compare_only_module_names()
    {
        _scene.Do(new RoleInput.Identified(RoleScene.Gid));
        _scene.Do(new RoleInput.ModulesChanged([Module("hello", "place")]));
        _scene.Map(active: 17, standbyModules: [Module("hello")]);

        _scene.Wait(2);
        Assert.Equal([["place"], ["place"]], Listed().Select(static module => module.Options.Keys));
        _scene.Map(active: 17, standbyModules: Listed());

        Assert.Equal("hello", Assert.Single(Listed()).Name);
    }

    [Fact]
    public void A_module_that_temporarily_declares_no_options_does_not_change_the_list()
    {
        _scene.MakeAvailable("a");
        _scene.Do(new RoleInput.ModulesChanged([Module("hello")]));
        Tell([Module("hello", "place")]);

        _scene.Wait(4);

        Assert.Single(Listed());
    }

    [Fact]
    public void Options_are_offered_only_three_times_to_a_monitor_that_does_not_store_them()
    {
        _scene.MakeAvailable("a");
        _scene.Do(new RoleInput.ModulesChanged([Module("hello", "place")]));
        Tell([Module("hello")]);
        var before = _scene.Beacons.Count();

        for (var beacon = 0; beacon < 30; beacon++)
        {
            _scene.Wait(2);
            Tell([Module("hello")]);
        }

        Assert.Equal(3, _scene.Beacons.Skip(before).Count(static beacon => beacon.Modules.Count == 2));
        Assert.Single(Listed());
    }

    [Fact]
    public void Options_are_still_offered_after_a_monitor_outage()
    {
        _scene.MakeAvailable("a");
        _scene.Do(new RoleInput.ModulesChanged([Module("hello", "place")]));
        Tell([Module("hello")]);

        _scene.Wait(60);

        Assert.Contains(_scene.Beacons.TakeLast(2), static beacon => beacon.Modules.Count == 2);
    }

    [Fact]
    public void Unchanged_options_are_neither_compared_nor_encoded_again()
    {
        MgrModule[] modules = [.. Enumerable.Range(0, 200).Select(static number => Module($"module{number}", "place", "time"))];
        var listing = new ModuleListing();
        listing.Want(modules, unknown: []);
        var expected = Encode(modules);
        Encode(listing.Next(modules));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var front = Encode(listing.Next(modules));
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal(expected.ToArray(), front.ToArray());
        Assert.InRange(allocated, front.Length, front.Length * 5 / 4);

        static ReadOnlyMemory<byte> Encode(IReadOnlyList<MgrModule> listed) =>
            MessageCodec.EncodeFrontToSend(new MMgrBeacon { Modules = listed }, Features.Default);
    }

    private static MgrModule Module(string name, params string[] options) => new(
        name, true, "", options.ToDictionary(static option => option, static option => new MgrModuleOption { Name = option }));

    private IReadOnlyList<MgrModule> Listed() => _scene.LastBeacon.Modules;

    private void Tell(IReadOnlyList<MgrModule> modules) => _scene.Map(RoleScene.Gid, available: true, activeModules: modules);
}
