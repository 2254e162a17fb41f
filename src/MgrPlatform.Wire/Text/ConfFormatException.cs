using System.Globalization;

namespace MgrPlatform.Wire.Text;

/// <summary>A syntax error in a ceph.conf or a keyring.</summary>
/// <param name="position">The column in the line, starting at 1.</param>
/// <param name="expected">The character that was expected there, or empty if the error is not a missing character.</param>
public sealed class ConfFormatException(int line, int position, string expected, string what)
    : FormatException(string.Create(CultureInfo.InvariantCulture, $"line {line}: {what}"))
{
    public int Line { get; } = line;

    public int Position { get; } = position;

    public string Expected { get; } = expected;
}
