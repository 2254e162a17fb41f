namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Distinguishes the save of one file, which is complete at once, from a checkout or a copy, which may not be.</summary>
internal static class EditorSave
{
    /// <summary>The time from a change until the scan. A tool that writes several files has reached the second one by then.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(50);

    /// <summary>Less than <see cref="Delay"/>, because a save consists of several writes.</summary>
    private static readonly TimeSpan MinAge = TimeSpan.FromMilliseconds(35);

    /// <summary>Files that have changed within this time belong to one change.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    public static bool IsComplete(FileVersions files) =>
        files.ChangedWithin(Window).Take(2).ToList() is [{ IsEmpty: false } saved] && saved.Age >= MinAge && !IsCheckingOut(saved.Path);

    /// <summary>Git can pause between two files of a plugin, for example while it writes other directories.</summary>
    private static bool IsCheckingOut(string path) => Path.GetDirectoryName(path) is { } directory
        && (File.Exists(Path.Join(directory, ".git/index.lock")) || IsCheckingOut(directory));
}
