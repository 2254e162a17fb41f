namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>How a plugin's folder was selected, which decides how strictly it is read.</summary>
public enum PluginOrigin
{
    /// <summary>It was found in a directory of plugins, so the folder must have the module's name.</summary>
    Discovered,

    /// <summary>Its own path was given, so the manifest names the module.</summary>
    Explicit,

    /// <summary>Like <see cref="Explicit"/>, but it gets no access to a real cluster, so the author's group may write to it.</summary>
    WorkingCopy,

    /// <summary>It was unpacked from a package, whose manifest has other defaults; see <see cref="ManifestReader.Read"/>.</summary>
    Package,
}
