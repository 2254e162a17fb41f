namespace MgrPlatform.Cli.Dev;

/// <summary>The severity of a module's state, for its color.</summary>
internal enum ModuleSeverity
{
    Busy,
    Good,
    Quiet,
    Bad,
}
