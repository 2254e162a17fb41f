namespace MgrPlatform.PluginSdk;

/// <summary>The kind of API key that made a request to a route.</summary>
public enum ApiKeyKind
{
    /// <summary>The manager, or the module that forwarded the request, did not report the kind.</summary>
    Unknown,

    /// <summary>An administrator's key, or any client while authentication is disabled.</summary>
    Full,

    /// <summary>A key that can read the whole cluster.</summary>
    ReadOnly,

    /// <summary>A key that can use only this module's routes.</summary>
    Module,

    /// <summary>A key that can use only this module's routes, including those for administrators.</summary>
    ModuleAdmin,
}
