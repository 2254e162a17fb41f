namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Where a module's newest code comes from, and which directories that hides.</summary>
/// <param name="Hidden">In their order of precedence.</param>
public sealed record CodeSource(bool IsPackage, IReadOnlyList<HiddenDirectory> Hidden)
{
    public static CodeSource Directory { get; } = new(IsPackage: false, []);

    /// <summary>
    /// Explains why the code that a user is probably working on does not run; empty if there is none. A directory that replaces a bundled
    /// module or one of Ceph's is intended to do so, and is only mentioned after the hidden files were edited. The same applies
    /// to a package that replaces one of Ceph's modules, because the directories behind that one would not run without it either.
    /// </summary>
    internal string NoteFor(Plugin loaded)
    {
        var expected = Hidden.FirstOrDefault(static hidden => hidden.IsEdited)
            ?? (IsPackage && Hidden is [{ IsPartOfCeph: false } next, ..] ? next : null);
        return expected is null ? "" : Explain(loaded, expected);
    }

    internal string Explain(Plugin loaded, HiddenDirectory hidden)
    {
        var winner = IsPackage ? $"the installed package {loaded.Name} {loaded.Version}" : loaded.Folder;
        var earlier = Hidden.TakeWhile(other => other != hidden).Select(static other => $"move {other.Path} out of the plugin paths");
        var first = IsPackage ? $"run 'ceph module remove {loaded.Name}'" : $"move {loaded.Folder} out of the plugin paths";
        return $"{winner} hides the directory {hidden.Path}, so changes there have no effect; "
            + $"to use that directory, {string.Join(" and ", earlier.Prepend(first))}";
    }
}
