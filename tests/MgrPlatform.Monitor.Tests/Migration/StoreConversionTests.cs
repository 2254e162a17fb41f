using System.Globalization;
using System.Text;
using System.Text.Json;
using MgrPlatform.Monitor.Migration;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Migration;

public sealed class StoreConversionTests
{
    public static TheoryData<string> Releases => ["nautilus", "pacific", "reef", "tentacle"];

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_store_of_ceph_mon_passes_the_checks_and_converts_there_and_back(string release)
    {
        var ceph = CephSample.Load(release);
        var report = new MigrationReport();
        ImportRules.CheckStore(ceph, report);
        var mgrp = CephSample.Convert(ceph, report);
        var back = CephSample.Convert(mgrp, report);

        Assert.Empty(report.Obstacles);
        Assert.Empty(report.Warnings);
        CephSample.Verify(ceph, mgrp);
        CephSample.Verify(mgrp, back);
        CephSample.Verify(ceph, back);
        Assert.False(back.MonMap.PersistentFeatures.HasFlag(MonFeatures.MgrpFormat2));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void An_imported_monitor_serves_what_ceph_mon_had(string release)
    {
        var ceph = CephSample.Load(release);
        var client = CephSample.Start(CephSample.Convert(ceph).Store).Connect("a");

        Assert.Equal(Describe(Text(ceph, "test/keyring")), Describe(client.Run("auth export").Output));
        Assert.Equal(new string('\0', 1000), client.Run("config-key get", "key", "test/zeros +%").Output);
        Assert.Equal(0, client.Run("config-key exists", "key", "test/empty").Code);
        Assert.Matches("class:ssd.*osd_max_backfills +3", client.Run("config dump").Output);
        Assert.Equal(0, client.Run("osd crush add-bucket", "name", "new", "type", "rack").Code);
        Assert.Matches("(?s)rack29.*new|new.*rack29", client.Run("osd crush tree").Output + client.Run("osd crush dump").Output);

        static IEnumerable<string> Describe(string keyring) => AuthKeyring.Parse(keyring)
            .Select(static entity => $"{entity.Key} {entity.Value.Key.ToBase64()} {string.Join(' ', entity.Value.Caps)}").Order();
    }

    [Theory]
    [InlineData("pacific", true, false)]
    [InlineData("tentacle", false, true)]
    public void Dumps_have_the_fields_of_the_clusters_release(string release, bool rulesHaveSizes, bool hasBirthTime)
    {
        var client = CephSample.Start(CephSample.Convert(CephSample.Load(release)).Store).Connect("a");

        var rule = JsonElement.Parse(client.Run("osd crush rule dump", "format", "json").Output)[0];
        var filesystems = JsonElement.Parse(client.Run("fs dump", "format", "json").Output);
        Assert.Equal(rulesHaveSizes, rule.TryGetProperty("min_size", out _));
        Assert.Equal(hasBirthTime, filesystems.TryGetProperty("btime", out _));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void Global_ids_continue_above_those_that_were_issued(string release)
    {
        var ceph = CephSample.Load(release);
        var issued = ulong.Parse(Text(ceph, "test/global-id"), CultureInfo.InvariantCulture);
        var cluster = CephSample.Start(CephSample.Convert(ceph).Store);
        var ids = cluster.Leader.Service<AuthService>().Keys.GlobalIds;
        cluster.Until(() => ids.Left > 0);

        Assert.InRange(ids.Next(), issued + 1, ulong.MaxValue);
        Assert.InRange(CephSample.Convert(CephSample.Convert(ceph)).Auth.MaxGlobalId, issued, ulong.MaxValue);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void The_rotating_keys_of_all_services_survive(string release)
    {
        var ceph = CephSample.Load(release);
        var mgrp = CephSample.Convert(ceph);
        var back = CephSample.Convert(mgrp);

        // Both monitors encode one service's keys alike, so the bytes must occur in ceph-mon's values.
        Assert.All(["mon", "mds", "osd", "mgr", "auth"], service =>
        {
            var keys = mgrp.Get(AuthService.RotatingPrefix, service);
            Assert.Contains(ceph.Store.Read("auth"), entry => entry.Value.AsSpan().IndexOf(keys) >= 0);
            Assert.Contains(back.Store.Read("auth"), entry => entry.Value.AsSpan().IndexOf(keys) >= 0);
        });
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void No_version_decreases_in_a_conversion(string release)
    {
        var ceph = CephSample.Load(release);
        var mgrp = CephSample.Convert(ceph);
        var back = CephSample.Convert(mgrp);

        var counted = ceph.Store.Prefixes().Where(prefix => prefix != "nvmeofgw" && ceph.Last(prefix) > 0).ToList();
        Assert.Equal(11, counted.Count);
        Assert.All(counted, prefix => Assert.InRange(mgrp.Last(prefix), ceph.Last(prefix), back.Last(prefix)));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void Pruned_maps_are_rebuilt(string release)
    {
        var ceph = CephSample.Load(release);
        var mgrp = CephSample.Convert(ceph);

        var pruned = Enumerable.Range(1, (int)ceph.Last("osdmap")).Where(epoch => ceph.Store.Get("osdmap", $"full_{epoch}") is null);
        Assert.NotEmpty(pruned);
        Assert.All(pruned, epoch => OsdMapHistory.Check((ulong)epoch, mgrp.Get("osdmap", $"full_{epoch}"), ceph.Get("osdmap", $"{epoch}")));
    }

    [Theory]
    [InlineData("auth", "max_global_id", "max_global_id went back")]
    [InlineData("auth_rotating", "osd", "the rotating keys differ")]
    [InlineData("auth_entities", "client.reader", "keys or capabilities differ")]
    [InlineData("logm", "last_committed", "logm")]
    [InlineData("mon_config_key", "test/empty", "mon_config_key differs")]
    [InlineData("osdmap", "full_3", "no osdmap/full_3")]
    [InlineData("mgr", "1", "no mgr/1")]
    public void Verification_notices_a_lost_entry(string prefix, string key, string problem)
    {
        var ceph = CephSample.Load();
        var mgrp = CephSample.Convert(ceph);
        mgrp.Store.Apply(new MonitorTransaction().Erase(prefix, key));

        var error = Assert.Throws<MonitorStoreException>(() => CephSample.Verify(ceph, mgrp));
        Assert.Contains(problem, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_map_is_noticed()
    {
        var ceph = CephSample.Load();
        ceph.Get("osdmap", "full_1")[40] ^= 1;

        var error = Assert.Throws<MonitorStoreException>(() => CephSample.Verify(ceph, CephSample.Convert(ceph)));
        Assert.Contains("OSD map", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unfinished_upgrade_is_refused_with_the_command_that_finishes_it()
    {
        var report = new MigrationReport();

        ImportRules.CheckOsdMap(CephSample.Load("nautilus").Get("osdmap", "full_1"), report);

        Assert.Equal(["require_osd_release is nautilus; finish the upgrade with 'ceph osd require-osd-release'"], report.Obstacles);
    }

    [Fact]
    public void The_check_finds_an_old_epoch_that_cannot_be_decoded()
    {
        var ceph = CephSample.Load();
        ceph.Get("osdmap", "full_1")[6] = 7; // The version of the client part in 13.2.
        var report = new MigrationReport();

        ImportRules.CheckStore(ceph, report);

        Assert.Matches("OSD map epoch 1: .*too old.*trimmed", Assert.Single(report.Obstacles));
    }

    [Fact]
    public void A_change_that_was_accepted_but_not_committed_is_kept()
    {
        var ceph = CephSample.Load();
        var change = new MonitorTransaction().Put("mon_config_key", "late", "yes"u8.ToArray());
        ceph.Store.Apply(new MonitorTransaction().Put("paxos", ceph.LastChange + 1, change.Encode()));

        ceph.CommitAcceptedChange();
        var mgrp = CephSample.Convert(ceph);

        Assert.Equal("yes", Text(mgrp, "late"));
        Assert.Equal(ceph.LastChange + 2, mgrp.LastChange);
    }

    [Fact]
    public void Monmaps_of_old_releases_are_left_out_with_a_warning()
    {
        var ceph = CephSample.Load();
        var current = ceph.MonMap with { Epoch = 2 };
        ceph.Store.Apply(new MonitorTransaction()
            .Put("monmap", 1, [3, 3, 0, 0, 0, 0]).Put("monmap", 2, WireWriter.Encode(current)).Put("monmap", "last_committed", 2));
        var report = new MigrationReport();

        var mgrp = CephSample.Convert(ceph, report);

        CephSample.Verify(ceph, mgrp);
        Assert.Equal(["monmap epochs 1 to 1 are left out, because mgrp cannot decode epoch 1"], report.Warnings);
    }

    [Theory]
    [InlineData("stretch", "stretch mode")]
    [InlineData("release", "min_mon_release is Ceph 21")]
    [InlineData("feature", "features of an unknown release (0x1000)")]
    public void An_unsupported_monmap_is_refused(string kind, string reason)
    {
        var ceph = CephSample.Load();
        var map = kind switch
        {
            "stretch" => ceph.MonMap with { StretchMode = true },
            "release" => ceph.MonMap with { MinMonRelease = (Release)21 },
            _ => ceph.MonMap with { PersistentFeatures = (MonFeatures)0x10ff },
        };
        ceph.Store.Apply(new MonitorTransaction().Put("monmap", map.Epoch, WireWriter.Encode(map)));

        var error = Assert.Throws<MonitorStoreException>(() => ImportRules.CheckStore(ceph, new MigrationReport()));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pacific", "16.2.15", null)]
    [InlineData("pacific", "18.2.7", null)]
    [InlineData("pacific", "19.2.0", "more than two releases")]
    [InlineData("reef", "17.2.6", "requires Ceph 18")]
    [InlineData("tentacle", "20.2.0", "aes256k")]
    [InlineData("tentacle", "21.2.0", "mgrp supports 16 to 20")]
    public void An_export_needs_a_ceph_mon_that_can_run_the_cluster(string release, string cephMon, string? reason)
    {
        var report = new MigrationReport();
        ExportRules.Check(CephSample.Convert(CephSample.Load(release)), Version.Parse(cephMon), report);

        Assert.Equal(reason is null ? 0 : 1, report.Obstacles.Count);
        Assert.All(report.Obstacles, obstacle => Assert.Contains(reason!, obstacle, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("no tab\n")]
    [InlineData("a\tb\n00000000  01 02 |..|\n")]
    [InlineData("a\tb\n00000000  01 0x |..|\n00000002\n")]
    [InlineData("a\tb\n00000000  01 |.|\n00000020\n")]
    [InlineData("a\tb\n00000000  01 |.|\n*\nffffffff\n")]
    [InlineData("a\t%ff\n\n")]
    public void A_malformed_dump_is_an_error(string dump) =>
        Assert.Throws<MonitorStoreException>(() => CephStoreDump.Parse(new StringReader(dump)).ToList());

    private static string Text(StoreContents contents, string key) => Encoding.UTF8.GetString(contents.Get("mon_config_key", key));
}
