using System.Collections.ObjectModel;
using System.Text.Json;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Mon;

/// <summary>The monmap: a cluster's monitors and their addresses and, since Tentacle, the allowed cephx key types.</summary>
public sealed record MonMap : IWireType<MonMap>
{
    public const byte PacificVersion = 9;
    public const byte TentacleVersion = 10;
    private const byte OldestReader = 6;
    private const int Aes = 1;

    public static int MinimumSize => 6;

    /// <summary>The encoding version. A decoded map is encoded again in the same version.</summary>
    public byte StructVersion { get; init; } = PacificVersion;

    public Guid Fsid { get; init; }

    public uint Epoch { get; init; }

    public UTime Modified { get; init; }

    public UTime Created { get; init; }

    public MonFeatures PersistentFeatures { get; init; }

    public MonFeatures OptionalFeatures { get; init; }

    public IReadOnlyDictionary<string, MonInfo> Monitors { get; init; } = ReadOnlyDictionary<string, MonInfo>.Empty;

    /// <summary>The monitors' names, in rank order.</summary>
    public IReadOnlyList<string> Ranks { get; init; } = [];

    public Release MinMonRelease { get; init; } = Release.Pacific;

    /// <summary>Whether the monitors can describe an argument as named. Ceph's monitors can do so from 17 on.</summary>
    public bool DescribesNamedArguments => MinMonRelease >= Release.Quincy || PersistentFeatures.HasFlag(MonFeatures.MgrpFormat2);

    public IReadOnlyList<uint> RemovedRanks { get; init; } = [];

    /// <summary>1 classic, 2 disallow, 3 connectivity.</summary>
    public byte ElectionStrategy { get; init; } = 1;

    public IReadOnlyList<string> DisallowedLeaders { get; init; } = [];

    public bool StretchMode { get; init; }

    public string Tiebreaker { get; init; } = "";

    public IReadOnlyList<string> StretchMarkedDown { get; init; } = [];

    /// <summary>A change means that the services' rotating keys were wiped and must be fetched again.</summary>
    public uint AuthEpoch { get; init; }

    /// <summary>The key type of the services' rotating keys: 1 aes, 2 aes256k.</summary>
    public int AuthServiceCipher { get; init; } = Aes;

    public IReadOnlyList<int> AuthAllowedCiphers { get; init; } = [Aes];

    public int AuthPreferredCipher { get; init; } = Aes;

    public static MonMap Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(PacificVersion, TentacleVersion);
        var map = new MonMap
        {
            StructVersion = Math.Min(scope.Version, TentacleVersion),
            Fsid = reader.ReadUuid(),
            Epoch = reader.ReadUInt32(),
            Modified = reader.Read<UTime>(),
            Created = reader.Read<UTime>(),
            PersistentFeatures = MonFeaturesCodec.Read(ref reader),
            OptionalFeatures = MonFeaturesCodec.Read(ref reader),
            Monitors = reader.ReadMap(Codecs.String, Codecs.Of<MonInfo>()),
            Ranks = reader.ReadList(Codecs.String),
            MinMonRelease = (Release)reader.ReadByte(),
            RemovedRanks = reader.ReadList(Codecs.UInt32),
            ElectionStrategy = reader.ReadByte(),
            DisallowedLeaders = reader.ReadList(Codecs.String),
            StretchMode = reader.ReadBool(),
            Tiebreaker = reader.ReadString(),
            StretchMarkedDown = reader.ReadList(Codecs.String),
        };
        if (scope.Version >= TentacleVersion)
        {
            map = map with
            {
                AuthEpoch = reader.ReadUInt32(),
                AuthServiceCipher = reader.ReadInt32(),
                AuthAllowedCiphers = reader.ReadList(Codecs.Int32),
                AuthPreferredCipher = reader.ReadInt32(),
            };
        }

        reader.EndStruct(scope);
        return map;
    }

    public void Encode(WireWriter writer)
    {
        if (writer.Features.IsOldKernel())
        {
            EncodeVersion1(writer);
            return;
        }

        var scope = writer.BeginStruct(StructVersion, OldestReader);
        writer.WriteUuid(Fsid);
        writer.WriteUInt32(Epoch);
        writer.Write(Modified);
        writer.Write(Created);
        MonFeaturesCodec.Write(writer, PersistentFeatures);
        MonFeaturesCodec.Write(writer, OptionalFeatures);
        writer.WriteMap(Monitors, Codecs.String, Codecs.Of<MonInfo>());
        writer.WriteList(Ranks, Codecs.String);
        writer.WriteByte((byte)MinMonRelease);
        writer.WriteList(RemovedRanks, Codecs.UInt32);
        writer.WriteByte(ElectionStrategy);
        writer.WriteList(DisallowedLeaders, Codecs.String);
        writer.WriteBool(StretchMode);
        writer.WriteString(Tiebreaker);
        writer.WriteList(StretchMarkedDown, Codecs.String);
        if (StructVersion >= TentacleVersion)
        {
            writer.WriteUInt32(AuthEpoch);
            writer.WriteInt32(AuthServiceCipher);
            writer.WriteList(AuthAllowedCiphers, Codecs.Int32);
            writer.WriteInt32(AuthPreferredCipher);
        }

        writer.EndStruct(scope);
    }

    /// <summary>
    /// Writes the JSON of the manager's <c>mon_map</c>. <c>ceph mon dump</c> also has the key <c>quorum</c>, which is not part of
    /// the map.
    /// </summary>
    public void Dump(Utf8JsonWriter json, PointRelease version)
    {
        json.WriteStartObject();
        DumpMembers(json, version);
        json.WriteEndObject();
    }

    /// <summary>Writes the properties without the enclosing object, so that the caller can add its own.</summary>
    public void DumpMembers(Utf8JsonWriter json, PointRelease version)
    {
        // Before Tentacle, two keys ended in a colon and a space by mistake. Scripts rely on that.
        var keySuffix = version.Release < ReleaseTraits.PlainMonitorKeys ? ": " : "";
        json.WriteNumber("epoch", Epoch);
        if (ReleaseTraits.MonitorAuth.IsIn(version))
        {
            DumpAuth(json);
        }

        json.WriteString("fsid", Fsid);
        json.WriteZuluTime("modified", Modified);
        json.WriteZuluTime("created", Created);
        json.WriteNumber("min_mon_release", (byte)MinMonRelease);
        json.WriteString("min_mon_release_name", MinMonRelease.ToName());
        json.WriteNumber("election_strategy", ElectionStrategy);
        json.WriteString("disallowed_leaders" + keySuffix, string.Join(',', DisallowedLeaders));
        json.WriteBoolean("stretch_mode", StretchMode);
        json.WriteString("tiebreaker_mon", Tiebreaker);
        json.WriteString("removed_ranks" + keySuffix, string.Join(',', RemovedRanks));
        json.WriteStartObject("features");
        json.WriteStrings("persistent", PersistentFeatures.ToNames());
        json.WriteStrings("optional", OptionalFeatures.ToNames());
        json.WriteEndObject();
        json.WriteStartArray("mons");
        for (var rank = 0; rank < Ranks.Count; rank++)
        {
            if (Monitors.TryGetValue(Ranks[rank], out var monitor))
            {
                monitor.Dump(json, rank, version);
            }
        }

        json.WriteEndArray();
    }

    private static void WriteCipher(Utf8JsonWriter json, int cipher)
    {
        json.WriteString("name", cipher switch { 0 => "none", Aes => "aes", 2 => "aes256k", _ => "unknown" });
        json.WriteNumber("value", cipher);
    }

    private void EncodeVersion1(WireWriter writer)
    {
        writer.WriteUInt16(1);
        writer.WriteUuid(Fsid);
        writer.WriteUInt32(Epoch);
        writer.WriteInt32(Ranks.Count);
        foreach (var (rank, name) in Ranks.Index())
        {
            writer.Write(new EntityInstance(EntityType.Monitor, rank));
            writer.Write(Monitors[name].Addresses);
        }

        writer.Write(Modified);
        writer.Write(Created);
    }

    private void DumpAuth(Utf8JsonWriter json)
    {
        json.WriteNumber("auth_epoch", AuthEpoch);
        json.WriteStartObject("auth_service_cipher");
        WriteCipher(json, AuthServiceCipher);
        json.WriteEndObject();
        json.WriteStartArray("auth_allowed_ciphers");
        foreach (var cipher in AuthAllowedCiphers)
        {
            json.WriteStartObject();
            WriteCipher(json, cipher);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartObject("auth_preferred_cipher");
        WriteCipher(json, AuthPreferredCipher);
        json.WriteEndObject();
    }
}
