namespace MgrPlatform.Modules.Catalog;

/// <summary>A console page that shows the output of one of the module's read-only commands.</summary>
/// <param name="Command">The command's prefix.</param>
public sealed record PluginPage(string Title, string Command, int RefreshSeconds);
