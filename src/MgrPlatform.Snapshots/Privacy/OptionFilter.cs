using System.Text.RegularExpressions;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Allows an option only if its value rules out a secret: a number, a boolean, known words, or names in the CRUSH map.</summary>
/// <param name="chosenModules">The modules whose options the operator asked for.</param>
internal sealed partial class OptionFilter(CapturedCluster cluster, IReadOnlyCollection<string> chosenModules)
{
    public const string DefaultProfile = "osd_pool_default_erasure_code_profile";

    /// <summary>Any other module might declare a PIN as a number.</summary>
    private static readonly string[] KnownModules = ["balancer", "pg_autoscaler", "devicehealth", "progress", "crash", "prometheus"];

    private readonly CrushMap _crush = cluster.Snapshot.OsdMap.Client.Crush ?? new CrushMap();

    public static bool IsCrushType(string option) => option is "mon_osd_down_out_subtree_limit" or "mon_osd_reporter_subtree_level";

    /// <summary>Splits <c>plugin=jerasure k=4</c> into keys and values.</summary>
    public static IEnumerable<string[]> ProfileSettings(string profile) =>
        profile.Split([' ', '\t', ',', ';'], StringSplitOptions.RemoveEmptyEntries).Select(static setting => setting.Split('=', 2));

    public bool IsAllowed(SnapshotOption option) => option.Name.Split('/') switch
    {
        [var name] when IsCrushType(name) => option.Value.Length == 0 || IsType(option.Value),
        [SnapshotOption.DrainedMark] => Guid.TryParse(option.Value, out _),
        [DefaultProfile] => ProfileSettings(option.Value).All(IsProfileSetting),
        ["rbd_default_features"] => option.Value.Split(',', StringSplitOptions.TrimEntries).All(RbdFeature().IsMatch),
        ["mon_crush_min_required_version" or "mon_osd_initial_require_min_compat_client"] =>
            Enum.GetValues<Release>().Any(release => release.ToName() == option.Value),
        [var name] => OptionSchema.FindInAnyRelease(name) is { } declared && IsClosed(declared)
            && ConfigValue.TryParse(declared, option.Value, out _, out _),
        ["mgr", var module, var name] => IsModuleOption(module, name, option.Value),
        _ => false,
    };

    private static bool IsClosed(ConfigOption option) =>
        option.Type is "bool" or "int" or "uint" or "float" or "size" or "secs" or "millisecs" or ConfigOption.DebugType
        || (option.Type == "str" && option.Choices.Count > 0);

    /// <summary>Numbers but no IP address, a boolean, or a mode or metric of the balancer.</summary>
    [GeneratedRegex(@"\A(-?[0-9,]*\.?[0-9]*|[Tt]rue|[Ff]alse|none|upmap|crush-compat|read|upmap-read|((pgs|objects|bytes),?)+)\z")]
    private static partial Regex ModuleValue();

    [GeneratedRegex(@"\A([0-9]{1,4}|layering|striping|exclusive-lock|object-map|fast-diff|deep-flatten|journaling|data-pool)\z")]
    private static partial Regex RbdFeature();

    [GeneratedRegex(@"\A([0-9]+[KM]?|true|false|jerasure|isa|lrc|shec|clay|reed_sol_(van|r6_op)|cauchy(_orig|_good)?"
        + @"|liberation|blaum_roth|liber8tion|single|multiple)\z")]
    private static partial Regex ProfileValue();

    private bool IsType(string name) => Pseudonyms.StandardTypes.Contains(name) || _crush.TypeNames.Values.Contains(name);

    private bool IsProfileSetting(string[] setting) => setting switch
    {
        ["crush-failure-domain" or "crush-locality", var type] => IsType(type),
        ["crush-root", var bucket] => _crush.ItemNames.Values.Contains(bucket),
        ["crush-device-class", var name] => _crush.ClassNames.Values.Contains(name),
        [var key, var value] => SecretFilter.ProfileKeys.Contains(key) && ProfileValue().IsMatch(value),
        _ => false,
    };

    private bool IsModuleOption(string module, string name, string value)
    {
        if (!cluster.MgrMap.AvailableModules.Any(available => available.Name == module && available.Options.ContainsKey(name)))
        {
            return false;
        }

        // A URL often contains a token.
        var looksSecret = SecretClassifier.MayBeSecret(name) || value.Contains("://", StringComparison.Ordinal)
            || value.Contains('@', StringComparison.Ordinal);
        return (KnownModules.Contains(module) && ModuleValue().IsMatch(value)) || (chosenModules.Contains(module) && !looksSecret);
    }
}
