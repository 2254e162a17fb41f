using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Releases;

/// <summary>Encodings that gained fields within the 16.2 and 17.2 series, written here field by field.</summary>
public sealed class EarlyPointReleaseTests
{
    private const int StructHeader = 6;

    private static readonly EntityAddressVector Address =
        new([new EntityAddress(EntityAddressType.Msgr2, 7, System.Net.IPEndPoint.Parse("192.0.2.1:6800"))]);

    [Fact]
    public void A_manager_map_of_version_11_has_clients_without_names()
    {
        var bytes = ManagerMap(11);

        var map = Decode<MgrMap>(bytes);

        Assert.Equal((42U, 4101UL, "x", true), (map.Epoch, map.ActiveGid, map.ActiveName, map.Available));
        Assert.Equal(["iostat"], map.Modules);
        Assert.Equal(17U, map.LastFailureOsdEpoch);
        Assert.Equal([Address], map.ClientAddresses);
        Assert.Equal([""], map.ClientNames);
        Assert.Equal(bytes, WireWriter.Encode(map));
    }

    [Fact]
    public void A_manager_map_from_before_pacific_is_rejected() =>
        Assert.Throws<WireFormatException>(() => Decode<MgrMap>(ManagerMap(10)));

    [Fact]
    public void A_beacon_of_version_10_gets_an_empty_name_for_each_client()
    {
        var front = MessageCodec.EncodeFront(new MMgrBeacon { Name = "x", ClientAddresses = [Address, Address] });

        // The last four bytes are the empty list of names, which version 10 lacks.
        var beacon = (MMgrBeacon)MessageCodec.Decode(MessageType.MgrBeacon, 10, 8, front.AsMemory(..^sizeof(uint)));

        Assert.Equal(["", ""], beacon.ClientNames);
    }

    [Fact]
    public void An_encoded_manager_map_has_one_name_for_each_client_because_ceph_rejects_any_other()
    {
        var bytes = WireWriter.Encode(new MgrMap { ClientAddresses = [Address] });

        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 0], bytes[^8..]);
    }

    [Fact]
    public void An_mds_entry_of_version_9_has_no_compat_set()
    {
        var bytes = Struct(9, 4, static writer =>
        {
            writer.WriteUInt64(4200);
            writer.WriteString("m");
            writer.WriteInt32(0); // Rank.
            writer.WriteInt32(3); // Incarnation.
            writer.WriteInt32(13); // up:active.
            writer.WriteUInt64(5); // State sequence.
            writer.Write(Address);
            writer.Write(UTime.Zero); // Not laggy.
            writer.WriteInt32(-1); // Standby for rank.
            writer.WriteString(""); // Standby for name.
            writer.WriteUInt32(0); // Export targets.
            writer.WriteUInt64(0); // Features.
            writer.WriteInt32(2); // File system to join.
            writer.WriteBool(false); // Standby-replay.
            writer.WriteUInt64(1); // Flags.
        });

        var info = Decode<MdsInfo>(bytes);

        Assert.Equal((4200UL, "m", MdsState.Active, 2, 1UL), (info.Gid, info.Name, info.State, info.JoinFilesystem, info.Flags));
        Assert.Equal(CompatSet.Empty, info.Compat);
    }

    [Fact]
    public void An_osd_superblock_of_version_9_has_no_trim_bound()
    {
        var osdFsid = new Guid("6d0b4a0e-0000-4000-8000-000000000003");
        var bytes = Struct(9, 5, writer =>
        {
            writer.WriteUuid(Guid.Empty);
            writer.WriteInt32(3); // The OSD's id.
            writer.WriteUInt32(20); // Current epoch.
            writer.WriteUInt32(1); // Oldest map.
            writer.WriteUInt32(21); // Newest map.
            writer.WriteDouble(0); // Weight.
            writer.Write(CompatSet.Empty);
            writer.WriteUInt32(19); // Clean through.
            writer.WriteUInt32(18); // Mounted.
            writer.WriteUuid(osdFsid);
            writer.WriteUInt32(0); // Last map marked full.
            writer.WriteUInt32(0); // The same by pool.
            writer.WriteUInt32(16); // Last purged snaps.
            writer.Write(new UTime(1_600_000_000, 0));
        });

        var superblock = Decode<OsdSuperblock>(bytes);

        Assert.Equal((3, 21U, osdFsid), (superblock.WhoAmI, superblock.NewestMap, superblock.OsdFsid));
        Assert.Equal((new UTime(1_600_000_000, 0), 0U), (superblock.LastPurgedSnapsScrub, superblock.ClusterMapTrimLowerBound));
    }

    [Theory]
    [InlineData(27, 0.0, 0, 0.0)]
    [InlineData(28, 1.5, 6, 0.25)]
    public void Pg_statistics_of_early_quincy_keep_their_scrub_fields(byte version, double scrubbing, long trimmed, double trimming)
    {
        var pacific = WireWriter.Encode(new PgStat { ReportedEpoch = 9 });
        var bytes = Struct(version, 22, writer =>
        {
            writer.WriteBytes(pacific.AsSpan(StructHeader));
            writer.WriteInt32(4); // Duration of the last scrub.
            writer.Write(UTime.Zero); // Scheduled at.
            writer.WriteInt32(12); // Scrubbing for so many seconds.
            writer.WriteUInt16(0); // Schedule status.
            writer.WriteBool(true); // Active.
            writer.WriteBool(true); // Deep.
            writer.WriteBool(false); // Periodic.
            writer.WriteInt64(77); // Objects scrubbed.
            if (version == 28)
            {
                writer.WriteDouble(scrubbing);
                writer.WriteInt64(trimmed);
                writer.WriteDouble(trimming);
            }
        });

        var stat = Decode<PgStat>(bytes);

        Assert.Equal((9U, 4, 77L), (stat.ReportedEpoch, stat.LastScrubDuration, stat.ObjectsScrubbed));
        Assert.Equal("deep scrubbing for 12s", stat.Schedule.ToString());
        Assert.Equal((scrubbing, trimmed, trimming), (stat.ScrubDuration, stat.ObjectsTrimmed, stat.SnapTrimDuration));
        Assert.Equal(bytes, WireWriter.Encode(stat));
    }

    private static byte[] ManagerMap(byte version) => Struct(version, 6, static writer =>
    {
        writer.WriteUInt32(42); // Epoch.
        writer.Write(Address);
        writer.WriteUInt64(4101); // The active manager's gid.
        writer.WriteBool(true); // Available.
        writer.WriteString("x");
        writer.WriteUInt32(0); // Standbys.
        writer.WriteUInt32(1); // Enabled modules.
        writer.WriteString("iostat");
        writer.WriteUInt32(0); // Services.
        writer.WriteUInt32(0); // Available modules.
        writer.Write(UTime.Zero); // Active since.
        writer.WriteUInt32(0); // Always-on modules.
        writer.WriteUInt64(0); // Features.
        writer.WriteUInt32(17); // OSD epoch of the last failure.
        writer.WriteUInt32(1); // Clients.
        writer.Write(Address);
    });

    private static byte[] Struct(byte version, byte oldestReader, Action<WireWriter> writeFields)
    {
        var writer = new WireWriter();
        var scope = writer.BeginStruct(version, oldestReader);
        writeFields(writer);
        writer.EndStruct(scope);
        return writer.ToArray();
    }

    private static T Decode<T>(byte[] bytes)
        where T : IWireType<T>
    {
        var reader = new WireReader(bytes);
        return reader.Read<T>();
    }
}
