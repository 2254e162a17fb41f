using System.Text.RegularExpressions;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Allows an option only if its type rules out a secret: a number, a boolean, or one of a fixed set of words.</summary>
internal static partial class OptionFilter
{
    public static bool IsAllowed(SnapshotOption option, MgrMap managers) => option.Name.Split('/') switch
    {
        [var name] => OptionSchema.FindInAnyRelease(name) is { } declared && IsClosed(declared)
            && ConfigValue.TryParse(declared, option.Value, out _, out _),

        // Any other module might declare a PIN as a number.
        ["mgr", ("balancer" or "pg_autoscaler" or "devicehealth" or "progress" or "crash") and var module, var name] =>
            managers.AvailableModules.Any(available => available.Name == module && available.Options.ContainsKey(name))
            && ModuleValue().IsMatch(option.Value),
        _ => false,
    };

    private static bool IsClosed(ConfigOption option) =>
        option.Type is "bool" or "int" or "uint" or "float" or "size" or "secs" or "millisecs" or ConfigOption.DebugType
        || (option.Type == "str" && option.Choices.Count > 0);

    /// <summary>A number, a list of pool IDs, a boolean, or a mode of the balancer.</summary>
    [GeneratedRegex(@"\A(-?[0-9.,]+|[Tt]rue|[Ff]alse|none|upmap|crush-compat|read|upmap-read)\z")]
    private static partial Regex ModuleValue();
}
