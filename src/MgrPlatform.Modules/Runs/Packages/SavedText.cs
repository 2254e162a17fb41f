namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>Reads a text file as UTF-8, or in the encoding given by its byte order mark.</summary>
internal static class SavedText
{
    public static string Of(ReadOnlyMemory<byte> file)
    {
        using var reader = new StreamReader(new MemoryStream(file.ToArray()));
        return reader.ReadToEnd();
    }
}
