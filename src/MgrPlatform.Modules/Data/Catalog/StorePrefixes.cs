using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Advice on the entries of <c>capabilities.store</c>. They are prefixes, in which <c>*</c> is an ordinary character.</summary>
internal static class StorePrefixes
{
    /// <summary>A warning for each entry that looks like a pattern. It is no error, because a key can contain an asterisk.</summary>
    public static IEnumerable<string> FindPatterns(PluginCapabilities capabilities) =>
        capabilities.Store.Where(IsPattern).Select(static entry => $"capabilities.store: {Explain(entry)}");

    /// <summary>Null unless the manifest has a pattern that was probably meant to allow this key.</summary>
    public static string? ExplainPatternFor(PluginCapabilities capabilities, string key) => capabilities.Store
        .Where(entry => IsPattern(entry) && key.StartsWith(BeforeWildcard(entry), StringComparison.Ordinal))
        .Select(Explain)
        .FirstOrDefault();

    /// <summary>The entry that allows this key and its siblings, such as <c>tenants/</c> for <c>tenants/acme</c>.</summary>
    public static string Suggest(string key) => key.IndexOf('/', StringComparison.Ordinal) is > 0 and var slash ? key[..(slash + 1)] : key;

    private static bool IsPattern(string entry) => entry != PluginCapabilities.Everything && entry.Contains('*', StringComparison.Ordinal);

    private static string BeforeWildcard(string entry) => entry[..entry.IndexOf('*', StringComparison.Ordinal)];

    private static string Explain(string entry)
    {
        var meant = BeforeWildcard(entry) is { Length: > 0 } prefix ? prefix : PluginCapabilities.Everything;
        return ModuleText.OneLine($"\"{entry}\" is a prefix and not a pattern, so its * matches only itself; replace it with \"{meant}\"");
    }
}
