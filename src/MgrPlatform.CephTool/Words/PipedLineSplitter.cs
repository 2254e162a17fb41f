using System.Text;

namespace MgrPlatform.CephTool.Words;

/// <summary>Splits a line into words with a POSIX shell's quotes and backslashes. Nothing is expanded.</summary>
internal static class PipedLineSplitter
{
    private const char NoQuote = '\0';

    /// <exception cref="CommandLineException">A quote is not closed.</exception>
    public static List<string> Split(string line)
    {
        List<string> words = [];
        StringBuilder? word = null;
        var quote = NoQuote;
        for (var i = 0; i < line.Length; i++)
        {
            var letter = line[i];
            if (quote == NoQuote && letter is ' ' or '\t')
            {
                EndWord();
                continue;
            }

            word ??= new StringBuilder();
            if (letter == '\\' && i + 1 < line.Length && (quote == NoQuote || (quote == '"' && line[i + 1] is '"' or '\\')))
            {
                word.Append(line[++i]);
            }
            else if (letter is '"' or '\'' && (quote == NoQuote || quote == letter))
            {
                quote = quote == NoQuote ? letter : NoQuote;
            }
            else
            {
                word.Append(letter);
            }
        }

        EndWord();
        return quote == NoQuote ? words : throw new CommandLineException($"ceph: a piped command has no closing quote ({quote})");

        void EndWord()
        {
            if (word is not null)
            {
                words.Add(word.ToString());
                word = null;
            }
        }
    }
}
