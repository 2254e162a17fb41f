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

    /// <exception cref="CommandException">A quote is not closed, or the line has syntax that is refused.</exception>
    public static List<string> Split(string line, ShellDialect dialect) => [.. Read(line, dialect).Select(static word => word.Value)];

    /// <summary>Each word, and how it was typed. It reads only as far as the caller does, so a comment can have a lone quote.</summary>
    /// <exception cref="CommandException">A quote is not closed, or the line has syntax that is refused.</exception>
    public static IEnumerable<(string Value, string Typed)> Read(string line, ShellDialect dialect)
    {
        for (var position = 0; position < line.Length;)
        {
            if (IsSeparator(line[position], dialect))
            {
                position++;
            }
            else if (dialect == ShellDialect.Strict && line[position] == '#' && line.IndexOf('\n', position) < 0)
            {
                yield break;
            }
            else
            {
                var (value, end) = ReadWord(line, position, dialect);
                yield return (value, line[position..end]);
                position = end;
            }
        }
    }

    private static (string Value, int End) ReadWord(string line, int start, ShellDialect dialect)
    {
        var escapedInDoubleQuotes = dialect == ShellDialect.Piped ? "\"\\" : "\"\\$`";
        var word = new StringBuilder();
        var quote = NoQuote;
        var i = start;
        for (; i < line.Length && (quote != NoQuote || !IsSeparator(line[i], dialect)); i++)
        {
            var letter = line[i];
            if (dialect == ShellDialect.Strict && IsSyntax(line.AsSpan(i), quote, startsWord: i == start))
            {
                var shown = letter is '\n' or '\r' or '\\' ? "a line break" : $"'{letter}'";
                throw new CommandException(
                    Errno.Invalid, $"a shell would interpret {shown} in this line; send one command at a time, or quote it if it is text");
            }

            var isLast = i + 1 == line.Length;
            if (letter == '\\' && isLast && dialect == ShellDialect.Typed)
            {
                throw new CommandException(Errno.Invalid, "the line ends with a backslash; remove it, or write two for a literal one");
            }

            if (letter == '\\' && !isLast && (quote == NoQuote || (quote == '"' && escapedInDoubleQuotes.Contains(line[i + 1]))))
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

        return quote == NoQuote
            ? (word.ToString(), i)
            : throw new CommandException(
                Errno.Invalid, $"the command has no closing quote ({quote}); close it, or write \\{quote} for a literal quote");
    }

    private static bool IsSeparator(char letter, ShellDialect dialect) =>
        letter is ' ' or '\t' || (dialect == ShellDialect.Typed && char.IsWhiteSpace(letter));

    private static bool IsSyntax(ReadOnlySpan<char> rest, char quote, bool startsWord) => rest switch
    {
        ['$' or '`', ..] or ['\\', '\n', ..] => quote != '\'',
        [';' or '&' or '|' or '<' or '>' or '(' or ')' or '{' or '\n' or '\r', ..] => quote == NoQuote,
        ['#', ..] => startsWord,
        _ => false,
    };
}
