namespace MgrPlatform.Modules.Data.Catalog;

public enum PluginLanguage
{
    Python,
    JavaScript,
    DotNet,

    /// <summary>Any other: a program that speaks the runner protocol itself.</summary>
    Executable,
}
