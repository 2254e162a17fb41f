using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>
/// Keeps each module's declarations in <c>declarations/MODULE.json</c> in the state directory. The files are a cache, so they are not
/// synced to disk, and one that cannot be read counts as missing.
/// </summary>
internal sealed class DeclarationFiles(string stateDirectory)
{
    private const int Format = 1;
    private const int MaxFileBytes = 16 * 1024 * 1024;

    // Whether a module can run depends on what the host has installed now, and the reason may quote a secret.
    private static readonly string[] Omitted = ["can_run", "can_run_reason", "warnings", "notes"];

    private readonly string _folder = Path.Combine(stateDirectory, StateFolder.Declarations);

    /// <summary>Writes the members that are the same on every host.</summary>
    public static void WriteLasting(Utf8JsonWriter json, ModuleDeclarations declarations)
    {
        json.WriteStartObject();
        foreach (var member in JsonElement.Parse(declarations.Json.AsSpan()).EnumerateObject())
        {
            if (!Omitted.Contains(member.Name))
            {
                member.WriteTo(json);
            }
        }

        json.WriteEndObject();
    }

    /// <returns>The declarations, and the version that was given to <see cref="Save"/>.</returns>
    public (ModuleDeclarations Declarations, string? Version)? Find(string module, IEnumerable<DeclarationSection> sections)
    {
        try
        {
            var path = PathOf(module);
            if (Posix.TryStat(path) is not { IsFile: true } stat || stat.Owner != Posix.EffectiveUser
                || new FileInfo(path).Length > MaxFileBytes)
            {
                return null;
            }

            var file = JsonElement.Parse(File.ReadAllBytes(path));
            return file.GetProperty("format").GetInt32() == Format
                ? (DeclarationReader.Read(file.GetProperty("declarations"), sections), file.GetProperty("version").GetString())
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or FormatException
            or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <param name="version">Identifies the code that declared them; null if it must be loaded again in any case.</param>
    public void Save(string module, ModuleDeclarations declarations, string? version)
    {
        var content = JsonBytes.Write(json =>
        {
            json.WriteStartObject();
            json.WriteNumber("format", Format);
            json.WriteString("version", version);
            json.WritePropertyName("declarations");
            WriteLasting(json, declarations);
            json.WriteEndObject();
        });
        var path = PathOf(module);
        if (File.Exists(path) && new FileInfo(path).Length == content.Length && content.Span.SequenceEqual(File.ReadAllBytes(path)))
        {
            return;
        }

        PrivateFolder.Ensure(_folder);
        File.WriteAllBytes(path + ".new", content.Span);
        File.Move(path + ".new", path, overwrite: true);
    }

    public void Remove(string module)
    {
        if (File.Exists(PathOf(module)))
        {
            File.Delete(PathOf(module));
        }
    }

    private string PathOf(string module) => Path.Combine(_folder, $"{module}.json");
}
