using MgrPlatform.Configuration;

namespace MgrPlatform.Manager.Basics;

internal static class ConfigDefaults
{
    /// <summary>The option's value, or its default if there is no configuration.</summary>
    public static T GetOrDefault<T>(this ConfigSnapshot? config, OptionKey<T> key) => config is null ? key.Default : config.Get(key);
}
