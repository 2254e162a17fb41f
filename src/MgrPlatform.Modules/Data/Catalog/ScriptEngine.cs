namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>What runs a JavaScript module.</summary>
public enum ScriptEngine
{
    /// <summary>Node where it is installed, else Jint.</summary>
    Auto,
    Node,
    Jint,
}
