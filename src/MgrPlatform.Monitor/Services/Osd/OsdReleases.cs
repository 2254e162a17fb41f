using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Handles <c>require_osd_release</c>, which completes an upgrade. An OSD's release is read from its metadata, because 17.2 and
/// 18.2 advertise the same features.
/// </summary>
internal static class OsdReleases
{
    // The features that affect the encoding of a map. Ceph stores only these in an incremental's encode_features.
    private const Features SignificantInPacific = (Features)0x0f00088010212a04;

    private static readonly Dictionary<string, Release> ByName = Enumerable.Range(1, (int)ReleaseTraits.NewestKnown)
        .Select(static number => (Release)number).ToDictionary(static release => release.ToName(), StringComparer.Ordinal);

    public static Release? Find(string? name) => name is not null && ByName.TryGetValue(name, out var release) ? release : null;

    /// <returns>Null if the metadata has no release, or one that is newer than all known releases.</returns>
    public static Release? Of(IReadOnlyDictionary<string, string>? metadata) => Find(metadata?.GetValueOrDefault("ceph_release"));

    /// <summary>Returns the features with which maps are encoded once this release is required.</summary>
    public static Features Encoding(Release release) => SignificantInPacific
        | (release >= Release.Reef ? Features.ServerReef : Features.None)
        | (release >= Release.Tentacle ? Features.ServerTentacle : Features.None);

    public static CommandOutcome Require(OsdMapWriter writer, CommandCall call)
    {
        var (name, pending) = (call.Arguments.String("release"), writer.Pending);
        var release = Find(name);
        Refuse.If(release is null or < Release.Luminous, Errno.Invalid, $"unrecognized release {name}");
        Refuse.If(release < pending.OsdRelease, Errno.PermissionDenied, "require_osd_release cannot be lowered once it has been set");
        if (release > pending.OsdRelease)
        {
            if (!call.Arguments.Flag("yes_i_really_mean_it"))
            {
                var up = Up(pending).ToList();
                var older = up.Where(osd => writer.Metadata.ReleaseOf(osd) < release);
                var old = string.Join(", ", older.Take(10).Select(static osd => $"osd.{osd}"));

                // cephadm looks for "no OSDs are up" in this error.
                Refuse.If(
                    up.Count == 0, Errno.PermissionDenied,
                    "cannot check the OSDs' release because no OSDs are up; pass --yes-i-really-mean-it");
                Refuse.If(old.Length > 0, Errno.PermissionDenied, $"not all up OSDs are {name}: first upgrade {old}");
            }

            pending.NewRequireOsdRelease = release;
        }

        return CommandOutcome.AfterCommit("");
    }

    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(OsdMapWriter writer)
    {
        // This is cheap: All stops at the first OSD that is not newer than the required release, which is usually the very first.
        var releases = Up(writer.Pending).Select(writer.Metadata.ReleaseOf);
        if (releases.All(release => release > writer.Pending.OsdRelease) && releases.Min()?.ToName() is { } name)
        {
            var summary = $"all OSDs are running {name} or later but require_osd_release < {name}";
            yield return OsdHealth.Warning(
                "OSD_UPGRADE_FINISHED", summary, [$"finish the upgrade with 'ceph osd require-osd-release {name}'"], 0);
        }
    }

    private static IEnumerable<int> Up(PendingOsdMap map) => Enumerable.Range(0, map.MaxOsd).Where(map.IsUp);
}
