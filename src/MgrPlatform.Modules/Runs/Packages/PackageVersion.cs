using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>
/// Orders the versions that a package may have. SemVer is the base, but <c>pack</c> also accepts <c>v1.2</c>, Debian's <c>1.0~rc1</c>,
/// Python's <c>1.0rc1</c> and <c>1.0.post1</c>, dates and plain words, which no SemVer library orders.
/// </summary>
public sealed partial class PackageVersion
{
    private readonly string[] _numbers;
    private readonly Stage _stage;
    private readonly string[] _label;
    private readonly string[] _build;

    private PackageVersion(string text)
    {
        var parts = Parts().Match(text);
        var suffix = parts.Groups["suffix"].Value;
        _numbers = Tokens(parts.Groups["numbers"].Value);
        _label = Tokens(suffix);
        _build = Tokens(parts.Groups["build"].Value);
        _stage = _label switch
        {
            [] => Stage.Release,
            ["post" or "patch" or "p" or "rev" or "r", ..] when suffix[0] != '~' => Stage.PostRelease,
            ["dev", ..] when suffix[0] == '.' => Stage.Development,
            _ => Stage.PreRelease,
        };
    }

    private enum Stage
    {
        Development,
        PreRelease,
        Release,
        PostRelease,
    }

    /// <summary>Oldest first. Versions without a number, such as <c>nightly</c>, come before all others and equal each other.</summary>
    public static Comparer<PackageVersion> Order { get; } = Comparer<PackageVersion>.Create(Compare);

    public bool IsRelease => HasNumber && _stage >= Stage.Release;

    private bool HasNumber => _numbers.Length > 0;

    public static PackageVersion Of(string text) => new(text);

    public static bool IsOlder(string version, string than) => Compare(Of(version), Of(than)) < 0;

    /// <summary>True also for two spellings of one version, such as <c>v1.2</c> and <c>1.2.0</c>.</summary>
    public static bool AreSame(string one, string other) => one == other || (Of(one).HasNumber && Compare(Of(one), Of(other)) == 0);

    private static int Compare(PackageVersion one, PackageVersion other)
    {
        if (!one.HasNumber || !other.HasNumber)
        {
            return one.HasNumber.CompareTo(other.HasNumber);
        }

        int[] orders =
        [
            Compare(one._numbers, other._numbers, missing: "0"),
            ((int)one._stage).CompareTo((int)other._stage),
            Compare(one._label, other._label, missing: ""),
            Compare(one._build, other._build, missing: ""),
        ];
        return orders.FirstOrDefault(static order => order != 0);
    }

    private static int Compare(string[] one, string[] other, string missing)
    {
        for (var i = 0; i < Math.Max(one.Length, other.Length); i++)
        {
            var order = CompareTokens(one.ElementAtOrDefault(i) ?? missing, other.ElementAtOrDefault(i) ?? missing);
            if (order != 0)
            {
                return order;
            }
        }

        return 0;
    }

    /// <summary>As in SemVer: nothing comes before a number, and a number before a word.</summary>
    private static int CompareTokens(string one, string other)
    {
        if (one is not [>= '0' and <= '9', ..] || other is not [>= '0' and <= '9', ..])
        {
            return string.CompareOrdinal(one, other);
        }

        // As text, because a number may have 64 digits.
        (one, other) = (one.TrimStart('0'), other.TrimStart('0'));
        return one.Length != other.Length ? one.Length.CompareTo(other.Length) : string.CompareOrdinal(one, other);
    }

    private static string[] Tokens(string text) => [.. Token().Matches(text).Select(static token => token.Value.ToLowerInvariant())];

    // The length is checked first, because the text may come from an index.
    [GeneratedRegex(
        @"^(?=.{1,64}\z)[A-Za-z_-]*\.?(?<numbers>([0-9]{4}-[0-9]{2}-[0-9]{2}|[0-9]+)([._][0-9]+)*)(?<suffix>[^+]*)(?<build>.*)\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Parts();

    [GeneratedRegex("[0-9]+|[A-Za-z]+")]
    private static partial Regex Token();
}
