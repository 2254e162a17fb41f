using MgrPlatform.Commands.Keys;

namespace MgrPlatform.Client.Configuration;

/// <summary>A keyring whose mistakes are told with the name of its file, and never with a key.</summary>
public static class KeyringFile
{
    /// <exception cref="ClientException">It cannot be read, or is no keyring.</exception>
    public static Keyring Read(string path) => Parse(ConfFiles.Read("keyring", path), path);

    /// <exception cref="ClientException">It is no keyring.</exception>
    public static Keyring Parse(string text, string path) => ConfFiles.Parse(path, () => Keyring.Parse(text));
}
