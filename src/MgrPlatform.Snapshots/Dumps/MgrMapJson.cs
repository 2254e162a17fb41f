using System.Buffers;
using System.Text;
using System.Text.Json;
using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Dumps;

/// <summary>Reads the output of <c>ceph mgr dump</c>, without the free text that modules write and the manager's own clients.</summary>
internal static class MgrMapJson
{
    public static MgrMap Read(ReportValue json) => new()
    {
        Epoch = json["epoch"].Number<uint>(),
        Flags = json["flags"].Number(0ul),
        Available = json["available"].Required.IsTrue,
        ActiveGid = json["active_gid"].Number<ulong>(),
        ActiveName = json["active_name"].Text(),
        ActiveAddresses = json["active_addrs"].Addresses(),
        ActiveChange = json["active_change"].Time(),
        ActiveFeatures = (Features)json["active_mgr_features"].Number(0ul),
        LastFailureOsdEpoch = json["last_failure_osd_epoch"].Number(0u),
        Standbys = json["standbys"].Required.ById(static standby => standby["gid"].Number<ulong>(), ReadStandby),
        Modules = ReadNames(json["modules"].Required),
        AvailableModules = ReadModules(json),
        AlwaysOnModules = ReadAlwaysOn(json["always_on_modules"]),
        ForceDisabledModules = ReadNames(json["force_disabled_modules"]),
    };

    /// <summary>Returns the document <c>mgr_map</c>.</summary>
    public static string Write(MgrMap map, Release release)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            // Late point releases added the list of disabled modules.
            map.Dump(writer, new PointRelease(release, Patch: int.MaxValue));
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static string[] ReadNames(ReportValue json) => [.. json.Values.Select(static name => name.Text())];

    private static MgrStandby ReadStandby(ReportValue json) =>
        new(json["gid"].Number<ulong>(), json["name"].Text(), [], ReadModules(json), (Features)json["mgr_features"].Number(0ul));

    private static MgrModule[] ReadModules(ReportValue daemon) =>
    [
        .. daemon["available_modules"].Items.Select(static module => new MgrModule(
            module["name"].Text(),
            module["can_run"].IsTrue,
            ErrorText: "",
            module["module_options"].ByName(static option => new MgrModuleOption { Name = option.Key }))),
    ];

    private static Dictionary<uint, string[]> ReadAlwaysOn(ReportValue json) => Enum.GetValues<Release>().Distinct()
        .Where(release => json[release.ToName()].Exists)
        .ToDictionary(static release => (uint)release, release => ReadNames(json[release.ToName()]));
}
