namespace MgrPlatform.Modules.Catalog;

/// <summary>A part of a module whose behavior depends on a <see cref="LevelRule"/>.</summary>
/// <param name="Subject">Such as <c>import statistics</c>, or the name of a file.</param>
public sealed record LevelUse(string Rule, string Subject);
