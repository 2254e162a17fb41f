using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>
/// What the bundled modules declared when mgrp was built. A record applies only to the files that it was made from, wherever they are
/// installed. One that cannot be read counts as missing.
/// </summary>
public sealed class RecordedDeclarations
{
    /// <summary>The file's name in the directory of the SDKs.</summary>
    public const string FileName = "declarations.json";

    private const int Format = 1;

    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    public static RecordedDeclarations Read(string path)
    {
        var recorded = new RecordedDeclarations();
        try
        {
            var file = JsonElement.Parse(File.ReadAllBytes(path));
            if (file.GetProperty("format").GetInt32() == Format)
            {
                foreach (var module in file.GetProperty("modules").EnumerateObject())
                {
                    var entry = module.Value;
                    recorded._entries[module.Name] =
                        new Entry($"{entry.GetProperty("files")}", $"{entry.GetProperty("sdk")}", entry.GetProperty("declarations"));
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or FormatException
            or KeyNotFoundException or InvalidOperationException)
        {
            recorded._entries.Clear();
        }

        return recorded;
    }

    /// <summary>Identifies a directory's contents, apart from the documentation and the debug symbols.</summary>
    /// <remarks>An assembly counts by the ID that its compiler derived from the code, because a publish adds native code to it.</remarks>
    public static string FingerprintOf(string folder)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var files = FolderFiles.Walk(folder, static entry => entry.Role >= FileRole.Generated)
            .Where(static entry => !entry.IsDirectory && Path.GetExtension(entry.Name) is not (".md" or ".pdb" or ".xml"));
        foreach (var path in files.Select(static file => file.Path).Order(StringComparer.Ordinal))
        {
            var id = Path.GetExtension(path) == ".dll"
                ? AssemblyFile.Read(path, static reader => reader.GetGuid(reader.GetModuleDefinition().Mvid).ToByteArray())
                : null;
            var content = id ?? File.ReadAllBytes(path);
            hash.AppendData(Encoding.UTF8.GetBytes($"{Path.GetRelativePath(folder, path)}\0{content.Length}\0"));
            hash.AppendData(content);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <param name="files">The fingerprint of the module's directory.</param>
    /// <param name="sdk">The fingerprint of its language's SDK; null for any.</param>
    public bool Has(string module, string files, string? sdk = null) =>
        _entries.TryGetValue(module, out var entry) && entry.Files == files && entry.Sdk == (sdk ?? entry.Sdk);

    /// <inheritdoc cref="Has" path="/param"/>
    public void Set(string module, string files, string sdk, ModuleDeclarations declarations) => _entries[module] =
        new Entry(files, sdk, JsonElement.Parse(JsonBytes.Write(json => DeclarationFiles.WriteLasting(json, declarations)).Span));

    public void Remove(string module) => _entries.Remove(module);

    public ReadOnlyMemory<byte> ToJson() => JsonBytes.Write(json =>
    {
        json.WriteStartObject();
        json.WriteNumber("format", Format);
        json.WriteStartObject("modules");
        foreach (var (module, entry) in _entries)
        {
            json.WriteStartObject(module);
            json.WriteString("files", entry.Files);
            json.WriteString("sdk", entry.Sdk);
            json.WritePropertyName("declarations");
            entry.Declarations.WriteTo(json);
            json.WriteEndObject();
        }

        json.WriteEndObject();
        json.WriteEndObject();
    });

    /// <returns>Null unless the plugin has the files that were recorded.</returns>
    internal ModuleDeclarations? Find(Plugin plugin, IEnumerable<DeclarationSection> sections)
    {
        try
        {
            return plugin.Problem is null && _entries.TryGetValue(plugin.Name, out var entry) && entry.Files == FingerprintOf(plugin.Folder)
                ? DeclarationReader.Read(entry.Declarations, sections)
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            return null;
        }
    }

    private sealed record Entry(string Files, string Sdk, JsonElement Declarations);
}
