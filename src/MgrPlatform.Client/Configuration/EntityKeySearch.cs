using MgrPlatform.Commands;
using MgrPlatform.Commands.Keys;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Configuration;

/// <summary>
/// Finds an entity's key as Ceph does: in the option <c>key</c>, then in the file named by <c>keyfile</c>, then in the first file
/// listed in <c>keyring</c> that contains the entity.
/// </summary>
public static class EntityKeySearch
{
    private const UnixFileMode ForOthers =
        UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary>Returns the CLI's keyring search path. Under a daemon's name, that daemon's own keyring is searched last.</summary>
    public static string ToolKeyrings(EntityType type)
    {
        var ofClients = OptionSchema.FindInAnyRelease("keyring")!.Default.TrimEnd(',');
        return type == EntityType.Client ? ofClients : $"{ofClients},${type.ToName()}_data/keyring";
    }

    /// <exception cref="ClientException">No key was found. The message lists the locations that were searched.</exception>
    public static EntityKey Find(CephConfiguration configuration)
    {
        if (configuration.Find("key") is { Length: > 0 } key)
        {
            return new EntityKey(Parse(key, "the option key"), "the option key", []);
        }

        if (configuration.Find("keyfile") is { Length: > 0 } keyFile)
        {
            return new EntityKey(Parse(ReadText(keyFile), keyFile), keyFile, Warnings(keyFile));
        }

        List<string> looked = [];
        var otherNameHint = "";
        foreach (var path in Places(configuration))
        {
            if (!File.Exists(path))
            {
                looked.Add($"{path} does not exist");
            }
            else if (TryRead(path, looked) is { } keyring)
            {
                if (keyring.Find(configuration.Name) is { Key: { } found })
                {
                    return new EntityKey(found, path, Warnings(path));
                }

                looked.Add($"{path} has {Describe(keyring.Entries)}");
                if (keyring.Entries is [var only] && only.Name.Type == configuration.Name.Type)
                {
                    otherNameHint = $"pass --id {ShellWords.Quote(only.Name.Id)} to use that key, or ";
                }
            }
        }

        throw new ClientException(
            Errno.AccessDenied,
            $"no key for {configuration.Name}: {(looked.Count == 0 ? "the option keyring is empty" : string.Join(", ", looked))}; "
            + $"{otherNameHint}put the output of `ceph auth get {configuration.Name}` there or pass a file with --keyring");
    }

    private static string[] Places(CephConfiguration configuration) =>
        (configuration.Find("keyring") ?? "").Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static Keyring? TryRead(string path, List<string> looked)
    {
        try
        {
            return KeyringFile.Read(path);
        }
        catch (ClientException error) when (error.Errno == Errno.AccessDenied)
        {
            // Like Ceph, try the next keyring. This user may be able to read it although root's is unreadable.
            looked.Add($"{path} is not readable by this user");
            return null;
        }
    }

    private static string Describe(IReadOnlyList<KeyringEntry> entries) => entries.Count switch
    {
        0 => "no keys",
        <= 3 => $"only {string.Join(", ", entries.Select(static entry => entry.Name))}",
        _ => $"keys for {entries.Count} other entities",
    };

    private static CephxKey Parse(string text, string source) =>
        Keyring.ParseKey(text) ?? throw new ClientException(Errno.Invalid, $"{source}: {Keyring.MalformedKey}");

    private static string ReadText(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ClientException(FileErrno.Of(error), $"cannot read the key file {path}: {error.Message}", error);
        }
    }

    private static IReadOnlyList<string> Warnings(string path) =>
        (File.GetUnixFileMode(path) & ForOthers) == 0
            ? []
            : [$"{path} is readable or writable by other users; run `chmod 600 {ShellWords.Quote(path)}`"];
}
