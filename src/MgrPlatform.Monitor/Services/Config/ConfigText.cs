using System.Text;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Services.Config;

/// <summary>
/// Parses and writes Ceph configuration files. Option names may use spaces for underscores. The last value of a repeated option
/// wins, and options before the first section are global.
/// </summary>
internal static class ConfigText
{
    /// <inheritdoc cref="Parse(string)"/>
    public static SortedDictionary<string, SortedDictionary<string, string>> Parse(ReadOnlySpan<byte> file)
    {
        try
        {
            return Parse(ConfScanner.Decode(file));
        }
        catch (ConfFormatException error)
        {
            throw new FormatException($"parse error: invalid UTF-8 found at line {error.Line}", error);
        }
    }

    /// <exception cref="FormatException">The message gives the location of the error.</exception>
    public static SortedDictionary<string, SortedDictionary<string, string>> Parse(string text)
    {
        var sections = new SortedDictionary<string, SortedDictionary<string, string>>(StringComparer.Ordinal);
        var section = ConfigEntry.Global;
        var scanner = new ConfScanner(text);
        try
        {
            while (scanner.TryRead(out var item))
            {
                if (item.Section is { } name)
                {
                    section = name;
                    continue;
                }

                if (!sections.TryGetValue(section, out var options))
                {
                    sections[section] = options = new SortedDictionary<string, string>(StringComparer.Ordinal);
                }

                options[ConfScanner.NormalName(item.Key)] = item.Value;
            }
        }
        catch (ConfFormatException error)
        {
            throw new FormatException(
                error.Expected.Length == 0 ? $"parse error: {error.Message}\n"
                    : $"parse error: expected '\"{error.Expected}\"' in line {error.Line} at position {error.Position}\n",
                error);
        }

        return sections;
    }

    public static string Write(SortedDictionary<string, SortedDictionary<string, string>> sections)
    {
        var text = new StringBuilder();
        foreach (var (section, options) in sections)
        {
            text.Append("\n[").Append(section).Append("]\n");
            foreach (var (name, value) in options)
            {
                text.Append('\t').Append(name).Append(" = ").Append(value).Append('\n');
            }
        }

        return text.ToString();
    }
}
