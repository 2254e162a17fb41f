using System.Runtime.InteropServices;

namespace MgrPlatform.Cli.Daemons;

/// <summary>
/// Loads SQLite from a private copy. Libraries are memory-mapped, so overwriting the installed file in place, as <c>cp</c> does, would
/// crash every process that uses it.
/// </summary>
internal static class PrivateLibrary
{
    private const string Name = "e_sqlite3";
    private const string FileName = $"lib{Name}.so";

    // Loaded once per process, because the import resolver is called for each function.
    private static readonly Lazy<IntPtr> Library = new(static () => Find() is { } installed ? Load(installed) : IntPtr.Zero);

    private static int _isArranged;

    /// <summary>Must be called before SQLite is first used.</summary>
    public static void ArrangeForSqlite()
    {
        if (Interlocked.Exchange(ref _isArranged, 1) == 0)
        {
            NativeLibrary.SetDllImportResolver(
                typeof(SQLitePCL.SQLite3Provider_e_sqlite3).Assembly,
                static (name, _, _) => name == Name ? Library.Value : IntPtr.Zero); // Zero selects the default lookup.
        }
    }

    private static string? Find() =>
        (AppContext.GetData("NATIVE_DLL_SEARCH_DIRECTORIES") as string ?? "").Split(Path.PathSeparator)
            .Append(AppContext.BaseDirectory)
            .Select(static folder => Path.Combine(folder, FileName))
            .FirstOrDefault(File.Exists);

    private static IntPtr Load(string installed)
    {
        DirectoryInfo? folder = null;
        try
        {
            folder = Directory.CreateTempSubdirectory("mgrp-lib-");
            var copy = Path.Combine(folder.FullName, FileName);
            File.Copy(installed, copy);
            return NativeLibrary.TryLoad(copy, out var library) ? library : IntPtr.Zero; // Fails if /tmp is mounted noexec.
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return IntPtr.Zero;
        }
        finally
        {
            folder?.Delete(recursive: true); // It stays mapped.
        }
    }
}
