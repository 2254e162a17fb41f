using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>The files that carry a value that is too large for a message's line (plugin-sdk/protocol, 1.2).</summary>
internal static class MessageFiles
{
    /// <summary>Writes a value for the host, which deletes the file.</summary>
    /// <returns>Its path.</returns>
    /// <exception cref="ModuleCallException">The disk is full or read-only.</exception>
    public static string Write(string folder, ReadOnlySpan<byte> value)
    {
        var path = Path.Combine(folder, $"{Guid.NewGuid():N}.json");
        try
        {
            File.WriteAllBytes(path, value);
            return path;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (File.Exists(path))
            {
                File.Delete(path);
            }

            throw new ModuleCallException(
                -ErrorCode.InputOutput, $"a message of {value.Length} bytes needs a file, which cannot be written: {error.Message}");
        }
    }

    /// <exception cref="ModuleCallException">The file is gone, or the module has too little memory for it.</exception>
    public static JsonElement Read(string path)
    {
        try
        {
            return JsonFiles.Read(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or OutOfMemoryException)
        {
            throw new ModuleCallException(
                -ErrorCode.InputOutput, $"the module cannot read a large message: {Failures.Summarize(error)}");
        }
    }
}
