namespace MgrPlatform.Commands;

/// <summary>Checks path arguments on the client. A daemon does not check them.</summary>
internal static class LocalPath
{
    /// <summary>Returns an error message unless the path or its parent directory exists; otherwise an empty string.</summary>
    internal static string CheckFile(string path)
    {
        var full = Path.GetFullPath(path.Length == 0 ? "." : path);
        var folder = Path.GetDirectoryName(full);
        return File.Exists(full) || Directory.Exists(full) || (folder is not null && Directory.Exists(folder))
            ? ""
            : $"'{path}' cannot be created: directory {folder} does not exist";
    }

    /// <summary>Checks only that the path exists. Whether it is a live socket is found out when it is opened.</summary>
    internal static string CheckSocket(string path) => File.Exists(path) ? "" : $"there is no socket '{path}'";
}
