namespace MgrPlatform.Modules.Packages;

/// <summary>A text file as an editor has left it: UTF-8, or what its byte order mark says.</summary>
internal static class SavedText
{
    public static string Of(ReadOnlyMemory<byte> file)
    {
        using var reader = new StreamReader(new MemoryStream(file.ToArray()));
        return reader.ReadToEnd();
    }
}
