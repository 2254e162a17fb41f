using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Tests.Services;

public sealed class VersionCheckTests
{
    private const string Old = "ceph version 16.2.9 (4c36) pacific (stable)";
    private const string New = "ceph version 16.2.15 (618f) pacific (stable)";

    [Fact]
    public void Daemons_are_compared_with_the_newest_of_their_kind_and_monitors_by_their_mgrp_version()
    {
        var leader = new LoneLeader(static monitor =>
        [
            new Daemons(monitor, "osd", [Metadata(Old), Metadata(New), Metadata(Old), Metadata("unknown")]),
            new Daemons(monitor, "mon", [Metadata(New, mgrp: "0.10.0"), Metadata(New, mgrp: "0.9.0")]),
        ]);
        var check = new VersionCheck(leader.Context);

        Assert.Null(check.Find());
        leader.Context.Elapsed += TimeSpan.FromDays(8);

        Assert.Equal(
            ["2 running an older version, 16.2.9: osd.0 osd.2", "1 running an older version, 0.9.0: mon.1"], check.Find()!.Detail);
    }

    [Theory]
    [InlineData(Old, true)]
    [InlineData(New, false)]
    public void A_new_leader_keeps_the_check_while_an_old_version_runs(string version, bool stays)
    {
        var leader = new LoneLeader(monitor => [new Daemons(monitor, "osd", [Metadata(version), Metadata(New)])]);

        Assert.Equal(stays, new VersionCheck(leader.Context).Find(isRaised: true) is not null);
    }

    private static Dictionary<string, string> Metadata(string ceph, string? mgrp = null) =>
        mgrp is null ? new() { ["ceph_version"] = ceph } : new() { ["ceph_version"] = ceph, ["mgrp_version"] = mgrp };

    private sealed class Daemons(MonitorContext monitor, string kind, IReadOnlyDictionary<string, string>[] daemons)
        : PaxosService(monitor, kind)
    {
        public override string DaemonKind { get; } = kind;

        public override IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata =>
            daemons.Select(static (metadata, id) => KeyValuePair.Create($"{id}", metadata));

        protected override void UpdateFromStore()
        {
        }

        protected override void CreatePending()
        {
        }

        protected override void EncodePending(MonitorTransaction transaction)
        {
        }
    }
}
