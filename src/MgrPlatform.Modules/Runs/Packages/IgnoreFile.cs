using System.Text;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>The patterns of a plugin's <c>.mgrpignore</c>, in the syntax of <c>.gitignore</c>.</summary>
public sealed partial class IgnoreFile
{
    public const string Name = ".mgrpignore";

    private const int MaximumLength = 64 << 10;

    private readonly List<Rule> _rules = [];

    /// <exception cref="InvalidDataException">A pattern is invalid.</exception>
    public IgnoreFile(string text, string name = Name)
    {
        foreach (var (index, line) in text.ReplaceLineEndings("\n").Split('\n').Index())
        {
            try
            {
                _rules.AddRange(Parse(line) is { } rule ? [rule] : []);
            }
            catch (Exception error) when (error is ArgumentException or NotSupportedException)
            {
                throw new InvalidDataException($"{name}, line {index + 1}: the pattern is invalid or too long");
            }
        }
    }

    /// <exception cref="InvalidDataException">The file is too long, or a pattern is invalid.</exception>
    public static IgnoreFile Read(string folder, string name = Name)
    {
        var file = new FileInfo(Path.Combine(folder, name));
        return file is { Exists: true, Length: > MaximumLength }
            ? throw new InvalidDataException($"{file.FullName} is longer than {MaximumLength} bytes")
            : new IgnoreFile(file.Exists ? File.ReadAllText(file.FullName) : "", name);
    }

    /// <summary>The last matching pattern decides. The caller does not enter a directory that is excluded.</summary>
    public bool Excludes(string path, bool isDirectory) => Excludes(_rules, path, isDirectory);

    /// <summary>A negated pattern keeps a data file that is named like a log.</summary>
    public bool Requests(string path, FolderEntry entry) => entry is { Role: FileRole.Unrelated, IsDirectory: false, Name: not ['.', ..] }
        && _rules.Exists(rule => rule.IsNegated && rule.Expression.IsMatch(path));

    /// <summary>A pattern with <c>!</c> spells out the path. A wildcard also matches files that the author has never seen.</summary>
    public bool Confirms(string path, bool isDirectory) =>
        _rules.Exists(rule => rule is { IsNegated: true, HasWildcard: false } && rule.Matches(path, isDirectory));

    /// <summary>
    /// A pattern confirms all files in a directory only if it has no other purpose. In an allowlist, the first pattern for a directory
    /// undoes its exclusion, so it takes a second one.
    /// </summary>
    public bool ConfirmsContents(string directory)
    {
        var matching = _rules.FindAll(rule => rule.Matches(directory, isDirectory: true));
        var afterExclusion = matching.FindLastIndex(static rule => !rule.IsNegated) + 1;
        return matching.Skip(afterExclusion).Count(static rule => !rule.HasWildcard) > (afterExclusion > 0 ? 1 : 0);
    }

    /// <summary>
    /// For a file of a dependency, only a pattern that spells out its directory counts. The author's <c>src/</c> or <c>node_modules/</c>
    /// must not break a library.
    /// </summary>
    public bool ExcludesFromLibrary(string path, bool isDirectory)
    {
        var libraries = path[..(path.IndexOf('/', StringComparison.Ordinal) + 1)];
        return Excludes(_rules.Where(rule => rule.Pattern.StartsWith(libraries, StringComparison.Ordinal)), path, isDirectory);
    }

    /// <summary>A library's build for another platform is excluded, unless a negated pattern names it.</summary>
    public bool ExcludesAsForeign(string path, bool isDirectory) =>
        ForeignBuilds.Contains(path, isDirectory) && !_rules.Exists(rule => rule.IsNegated && rule.Expression.IsMatch(path));

    private static bool Excludes(IEnumerable<Rule> rules, string path, bool isDirectory) =>
        rules.LastOrDefault(rule => rule.Matches(path, isDirectory)) is { IsNegated: false };

    private static Rule? Parse(string line)
    {
        var trimmed = line.TrimEnd(' ');
        line = trimmed.EndsWith('\\') && trimmed.Length < line.Length ? trimmed + ' ' : trimmed;
        if (line is "" or ['#', ..])
        {
            return null;
        }

        var isNegated = line[0] == '!';
        var pattern = line[(isNegated ? 1 : 0)..].TrimEnd('/');
        var expression = new StringBuilder(pattern.Contains('/', StringComparison.Ordinal) ? @"\A" : @"\A(.*/)?");
        pattern = pattern.TrimStart('/');
        var segments = pattern.Split('/');
        foreach (var (index, segment) in segments.Index())
        {
            var isLast = index == segments.Length - 1;
            expression.Append(segment == "**" ? (isLast ? ".+" : "(.*/)?") : Translate(segment) + (isLast ? "" : "/"));
        }

        var regex = new Regex(expression.Append(@"\z").ToString(), RegexOptions.NonBacktracking | RegexOptions.Singleline);
        return new Rule(pattern, regex, isNegated, IsForDirectories: line.EndsWith('/'));
    }

    private static string Translate(string segment)
    {
        var expression = new StringBuilder();
        for (var index = 0; index < segment.Length; index++)
        {
            var classEnd = segment[index] == '[' && index + 2 < segment.Length ? segment.IndexOf(']', index + 2) : -1;
            if (classEnd > 0)
            {
                var members = segment[(index + 1)..classEnd].Replace("[", @"\[", StringComparison.Ordinal);
                expression.Append(members[0] is '!' or '^' ? $"[^{members[1..]}/]" : $"[{members}]");
                index = classEnd;
                continue;
            }

            expression.Append(segment[index] switch
            {
                '*' => "[^/]*",
                '?' => "[^/]",
                '\\' when index + 1 < segment.Length => Regex.Escape(segment[++index].ToString()),
                var literal => Regex.Escape(literal.ToString()),
            });
        }

        return expression.ToString();
    }

    [GeneratedRegex(@"\\.")]
    private static partial Regex Escaped();

    private sealed record Rule(string Pattern, Regex Expression, bool IsNegated, bool IsForDirectories)
    {
        public bool HasWildcard { get; } = Escaped().Replace(Pattern, "").AsSpan().ContainsAny('*', '?', '[');

        public bool Matches(string path, bool isDirectory) => (isDirectory || !IsForDirectories) && Expression.IsMatch(path);
    }
}
