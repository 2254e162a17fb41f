namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A plugin directory that is not loaded, because a package or an earlier plugin path has a module of the same name.</summary>
/// <param name="IsEdited">A file in it has changed while it was hidden.</param>
public sealed record HiddenDirectory(string Path, bool IsPartOfCeph, bool IsEdited);
