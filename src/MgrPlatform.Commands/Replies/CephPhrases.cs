namespace MgrPlatform.Commands;

/// <summary>Error texts of ceph-mgr that other programs match. An explanation may follow them.</summary>
public static class CephPhrases
{
    /// <summary>With this text, ceph-csi removes or flattens an image itself instead of adding a task.</summary>
    public const string AccessDenied = "access denied:";

    /// <summary>With EINVAL and a message that begins like this, go-ceph and ceph-csi do without an optional feature.</summary>
    public static string NoHandler(string prefix) => $"No handler found for '{(prefix.Length <= 100 ? prefix : prefix[..97] + "...")}'";

    /// <summary>ceph-mgr adds its phrase to every EACCES of a module, after the module's own message.</summary>
    public static CommandResult MarkDenial(CommandResult result) =>
        result.Code == -Errno.AccessDenied && !result.Status.Contains(AccessDenied, StringComparison.Ordinal)
            ? result with { Status = $"{result.Status.TrimEnd()}\n{AccessDenied} check the mgr capabilities of your key".TrimStart() }
            : result;
}
