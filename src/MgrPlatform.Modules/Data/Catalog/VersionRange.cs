using System.Globalization;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// Comparisons that a version must all satisfy, such as <c>&gt;=18, &lt;21</c>. Only as many numbers are compared as a bound has, so
/// <c>&lt;=18</c> includes 18.2.7. A suffix of the version, such as <c>-rc.1</c>, is ignored.
/// </summary>
public sealed partial class VersionRange
{
    private const int MaxTextLength = 100;

    private readonly (string Operator, long[] Bound)[] _comparisons;

    private VersionRange((string Operator, long[] Bound)[] comparisons) => _comparisons = comparisons;

    /// <returns>Null when the text is not a range.</returns>
    public static VersionRange? Parse(string text)
    {
        if (text.Length > MaxTextLength || Syntax().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var (operators, bounds) = (match.Groups["operator"].Captures, match.Groups["bound"].Captures);
        return new VersionRange([.. operators.Zip(bounds, static (sign, bound) => (sign.Value, NumbersOf(bound.Value)))]);
    }

    /// <param name="version">Its first group of numbers counts: <c>v1.2.0-rc.1</c>, or <c>ceph version 16.2.15 (…)</c>.</param>
    public bool Contains(string version) => Numbers().Match(version) is { Success: true } found
        && _comparisons.All(comparison => Holds(comparison.Operator, Compare(NumbersOf(found.Value), comparison.Bound)));

    public override string ToString() =>
        string.Join(' ', _comparisons.Select(static comparison => comparison.Operator + string.Join('.', comparison.Bound)));

    private static long[] NumbersOf(string text) => Array.ConvertAll(
        text.Split('.'), static part => long.TryParse(part, CultureInfo.InvariantCulture, out var number) ? number : long.MaxValue);

    private static int Compare(long[] version, long[] bound) =>
        bound.Select((number, index) => version.ElementAtOrDefault(index).CompareTo(number)).FirstOrDefault(static order => order != 0);

    private static bool Holds(string sign, int order) => sign switch
    {
        ">=" => order >= 0,
        ">" => order > 0,
        "<=" => order <= 0,
        "<" => order < 0,
        "!=" => order != 0,
        _ => order == 0,
    };

    [GeneratedRegex(
        @"^ *((?>(?<operator>[<>!=]=|[<>=]|) *(?<bound>[0-9]{1,9}(\.[0-9]{1,9}){0,3}))(?>[ ,]+|\z))+\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Syntax();

    [GeneratedRegex(@"[0-9]+(\.[0-9]+)*")]
    private static partial Regex Numbers();
}
