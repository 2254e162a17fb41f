using System.Text;

namespace MgrPlatform.Commands;

/// <summary>Reads and writes words with a POSIX shell's quotes and backslashes. Nothing is expanded.</summary>
public static class ShellWords
{
    private const char NoQuote = '\0';

    /// <summary>Returns what a user types in a shell to pass the word unchanged.</summary>
    public static string Quote(string word) =>
        word.Length > 0 && word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "%+,-./:=@_".Contains(letter))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    /// <param name="isStrict">Skips a final comment, and fails where a shell would expand, redirect or start another command.</param>
    /// <exception cref="CommandException">A quote is not closed, or the line has syntax that is refused.</exception>
    public static List<string> Split(string line, bool isStrict = false)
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

            if (isStrict && letter == '#' && word is null && !line.AsSpan(i).Contains('\n'))
            {
                break;
            }

            if (isStrict && IsSyntax(line.AsSpan(i), quote, startsWord: word is null))
            {
                var shown = letter is '\n' or '\r' or '\\' ? "a line break" : $"'{letter}'";
                throw new CommandException(
                    Errno.Invalid, $"a shell would interpret {shown} in this line; send one command at a time, or quote it if it is text");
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
        return quote == NoQuote ? words : throw new CommandException(Errno.Invalid, $"the command has no closing quote ({quote})");

        void EndWord()
        {
            if (word is not null)
            {
                words.Add(word.ToString());
                word = null;
            }
        }
    }

    private static bool IsSyntax(ReadOnlySpan<char> rest, char quote, bool startsWord) => rest switch
    {
        ['$' or '`', ..] or ['\\', '\n', ..] => quote != '\'',
        [';' or '&' or '|' or '<' or '>' or '(' or ')' or '{' or '\n' or '\r', ..] => quote == NoQuote,
        ['#', ..] => startsWord,
        _ => false,
    };
}
