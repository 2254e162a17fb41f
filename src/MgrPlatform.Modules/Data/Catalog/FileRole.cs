namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>What an entry of a plugin's folder is to the plugin. An entry has at most the role of its directory.</summary>
public enum FileRole
{
    /// <summary>Not a part of it: temporary files, logs, packages and the contents of virtual environments.</summary>
    Unrelated,

    /// <summary>Hidden files and caches. They could be loaded, so their permissions are checked.</summary>
    Local,

    /// <summary>Installed libraries and build output. They are also packed.</summary>
    Generated,

    /// <summary>Code and data. A change also reloads the module.</summary>
    Source,
}
