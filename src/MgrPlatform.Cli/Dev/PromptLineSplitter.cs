using System.Text;

namespace MgrPlatform.Cli.Dev;

/// <summary>Splits a line into arguments as a shell does, with its rules for quotes and backslashes.</summary>
internal static class PromptLineSplitter
{
    private const string EscapedInDoubleQuotes = "\"\\$`";

    /// <summary>Reads only as far as the caller does, so a comment can contain an unclosed quote.</summary>
    /// <exception cref="CommandLineException">A quote is not closed, or the line ends with a backslash.</exception>
    public static IEnumerable<(string Value, string Typed)> Split(string line)
    {
        StringBuilder? word = null; // Null between arguments, because '' is an argument too.
        var quote = '\0';
        var opened = 0;
        var start = 0;
        for (var i = 0; i < line.Length; i++)
        {
            var letter = line[i];
            if (letter == '\\' && quote != '\'')
            {
                if (i + 1 == line.Length)
                {
                    throw new CommandLineException("the line ends with a backslash; remove it, or write two for a literal backslash");
                }

                var isKept = quote == '"' && !EscapedInDoubleQuotes.Contains(line[i + 1], StringComparison.Ordinal);
                word = (word ?? new StringBuilder()).Append(isKept ? "\\" : "").Append(line[++i]);
            }
            else if (letter == quote)
            {
                quote = '\0';
            }
            else if (quote == '\0' && letter is ('\'' or '"'))
            {
                (quote, opened) = (letter, i);
                word ??= new StringBuilder();
            }
            else if (quote == '\0' && char.IsWhiteSpace(letter))
            {
                if (word is not null)
                {
                    yield return (word.ToString(), line[start..i]);
                }

                word = null;
                start = i + 1;
            }
            else
            {
                word = (word ?? new StringBuilder()).Append(letter);
            }
        }

        if (quote != '\0')
        {
            throw new CommandLineException(
                $"the quote {quote} before '{Shorten(line[(opened + 1)..])}' is not closed; "
                    + $"close it, or write \\{quote} for a literal quote");
        }

        if (word is not null)
        {
            yield return (word.ToString(), line[start..]);
        }
    }

    private static string Shorten(string text) => text.Length <= 20 ? text : text[..20] + "…";
}
