using MgrPlatform.Commands.Keys;

namespace MgrPlatform.Client.Configuration;

/// <summary>Reads keyrings. Error messages name the file and never contain a key.</summary>
public static class KeyringFile
{
    /// <exception cref="ClientException">The file cannot be read or is not a valid keyring.</exception>
    public static Keyring Read(string path) => Parse(ConfFiles.Read("keyring", path), path);

    /// <exception cref="ClientException">The text is not a valid keyring.</exception>
    public static Keyring Parse(string text, string path) => ConfFiles.Parse(path, () => Keyring.Parse(text));
}
