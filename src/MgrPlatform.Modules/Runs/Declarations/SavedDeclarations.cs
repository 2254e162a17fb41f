namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>The commands and options of modules, for a command line that needs them before it has a module host.</summary>
public sealed class SavedDeclarations(string directory)
{
    private readonly DeclarationFiles _files = new(directory);

    /// <returns>Null unless they were saved with this version.</returns>
    public ModuleDeclarations? Find(string module, string version) =>
        _files.Find(module, []) is { } saved && saved.Version == version ? saved.Declarations : null;

    public void Save(string module, string version, ModuleDeclarations declarations)
    {
        try
        {
            _files.Save(module, declarations, version);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Containers often have a read-only home directory. The module is then loaded again the next time.
        }
    }
}
