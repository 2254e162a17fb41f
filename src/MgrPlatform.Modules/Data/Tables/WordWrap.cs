using System.Text;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>Wraps text at spaces. A word that is too long, such as a URL, stays whole.</summary>
internal static class WordWrap
{
    /// <param name="start">The first line starts with it, and the others with <paramref name="indent"/> spaces.</param>
    /// <returns>No lines for an empty text.</returns>
    public static IEnumerable<string> Lines(string start, string text, int indent, int width)
    {
        if (text.Length == 0)
        {
            yield break;
        }

        var words = text.Split(' ');
        var line = new StringBuilder(start).Append(words[0]);
        foreach (var word in words.Skip(1))
        {
            if (line.Length + 1 + word.Length > width)
            {
                yield return line.ToString();
                line.Clear().Append(' ', indent).Append(word);
            }
            else
            {
                line.Append(' ').Append(word);
            }
        }

        yield return line.ToString();
    }
}
