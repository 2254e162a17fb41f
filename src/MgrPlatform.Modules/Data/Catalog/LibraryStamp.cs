namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Numbers that change with a plugin's <c>site-packages</c> or <c>node_modules</c>. Valid only within one process.</summary>
/// <param name="Code">Covers the files that can be imported.</param>
/// <param name="All">Also covers data, caches and the temporary files of a copy in progress.</param>
internal readonly record struct LibraryStamp(long Code, long All);
